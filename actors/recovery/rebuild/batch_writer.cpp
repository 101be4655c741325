#include "actors/recovery/rebuild/batch_writer.hpp"

#include "storage/records/groups/content_groups.hpp"

namespace weir::recovery {

status batch_writer::add_row(const mutation& row) {
  if (size_ + batched_size(row) > full_batch_bytes)
    WEIR_CHECK(commit());
  size_ += batched_size(row);
  rows_.mutations.push_back({row.table, row.key, row.value});
  return {};
}

status batch_writer::commit(transaction t) {
  WEIR_CHECK(records::settle_groups(*state(), t));
  if (!t.mutations.empty() || !t.events.empty())
    WEIR_CHECK(store_.commit(std::move(t), time_));
  return {};
}

status batch_writer::commit() {
  measured_ = size_ = 0;
  if (!rows_.mutations.empty())
    WEIR_CHECK(store_.commit(std::exchange(rows_, {}), time_));
  return commit(std::exchange(batch_, records::transaction_builder{}).take());
}

status batch_writer::commit_if_full() {
  for (const auto& mutations = batch_.look().mutations; measured_ < mutations.size(); ++measured_)
    size_ += batched_size(mutations[measured_]);
  return size_ < full_batch_bytes ? status{} : commit();
}

} // namespace weir::recovery

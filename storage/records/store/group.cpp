// Preconditions and before-images, one transaction after the other.
#include "storage/records/derived_indexes.hpp"
#include "storage/records/format/transaction_codec.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/store/group_impl.hpp"

#include <algorithm>
#include <utility>

namespace weir::records {

namespace {

status check_sizes(const transaction& t) {
  if (t.mutations.size() > max_transaction_mutations)
    return fail(errc::too_large, "The transaction has too many mutations.", std::to_string(t.mutations.size()),
                std::to_string(max_transaction_mutations));
  std::size_t bytes = 0;
  for (auto& m : t.mutations) {
    if (table_name(m.table).empty() || m.key.empty() || m.key.size() > max_key_size)
      return fail(errc::invalid_argument, "A mutation has an invalid table or key.", describe(m.table, m.key),
                  std::to_string(max_key_size));
    bytes += m.key.size() + (m.value ? m.value->size() : 0);
  }
  if (bytes > max_transaction_bytes)
    return fail(errc::too_large, "The transaction is too large.", std::to_string(bytes),
                std::to_string(max_transaction_bytes));
  return {};
}

} // namespace

/// All reads come first, so that a transaction that fails leaves nothing in the batch.
result<committed_ptr> transaction_group::impl::apply(transaction t, unix_ms now) {
  if (closed)
    return *closed;
  WEIR_CHECK(check_sizes(t));
  for (auto& p : t.preconditions)
    WEIR_CHECK(check(p));
  WEIR_TRY(auto made, write({revision{upto + 1}, now, std::move(t.mutations), std::move(t.events)}));
  auto begun = begin_entry(entries);
  layout::append_compressed(entries, *made);
  seal_entry(entries, begun, made->rev, revision{base + 1});
  return made;
}

status transaction_group::impl::repeat(const journal_entry& e) {
  auto c = layout::decode_committed(e.what);
  if (!c)
    return layout::damaged("journal/" + std::to_string(e.rev.value));
  WEIR_TRY(auto made, write(*std::move(c)));
  done.emplace_back(std::move(made));
  return {};
}

status transaction_group::impl::find_all(const std::vector<mutation>& mutations) {
  touched.clear();
  for (auto& m : mutations) {
    WEIR_TRY(auto* record, find(m.table, m.key, m.fresh));
    target->keys.insert(record->first);
    touched.push_back(record);
  }
  return {};
}

result<transaction_group::impl::known*> transaction_group::impl::find(table_id table, std::string_view key,
                                                                      bool fresh) {
  if (!fresh)
    return lookup(table, key);
  layout::record_key_into(place, table, key);
  return &changes->learn(place, {.fresh = true}); // what the group knows of it already stays
}

result<transaction_group::impl::known*> transaction_group::impl::lookup(table_id table, std::string_view key) const {
  layout::record_key_into(place, table, key);
  if (auto* here = changes->find(place))
    return here;
  if (const auto* there = before ? before->impl_->changes->find(place) : nullptr)
    return &changes->learn(place, {.at = there->second.at, .value = there->second.value, .slot = there->second.slot});
  WEIR_TRY(const auto row, newest->find_row(place));
  if (!row)
    return &changes->learn(place, {});
  return &changes->learn(place, {.at = row->record.rev, .value = row->record.value, .slot = row->slot});
}

status transaction_group::impl::check(const precondition& p) {
  WEIR_TRY(auto* found_at, find(p.table, p.key));
  auto written = found_at->second.at;
  if (written && p.must == precondition::rule::unchanged && p.table == table_id::contents) {
    WEIR_TRY(written, effective_revision(*this, found_at->second.value, *written));
  }
  bool holds = p.must == precondition::rule::absent ? !written : written.has_value();
  if (holds && p.must == precondition::rule::unchanged)
    holds = *written == p.at;
  if (holds)
    return {};
  auto found = written ? "at revision " + std::to_string(written->value) : "absent";
  return fail(errc::conflict, "A precondition of the transaction failed: the record is " + found + ".",
              describe(p.table, p.key));
}

transaction_group::transaction_group(std::unique_ptr<impl> parts) : impl_{std::move(parts)} {}
transaction_group::~transaction_group() = default;

void transaction_group::add(transaction t, unix_ms now) {
  const bool replicated = take_replicated_mark(t);
  if (!replicated && t.mutations.empty() && t.events.empty()) {
    impl_->done.emplace_back(
        fail(errc::invalid_argument, "A transaction must contain at least one mutation or event."));
    return;
  }
  if (!replicated) { // a cluster's transaction has lost them before it entered the log
    drop_index_rows(t.mutations);
    t.mutations.shrink_to_fit();
  }
  if (replicated) // the time must not go back within the group
    if (const auto last = std::find_if(impl_->done.rbegin(), impl_->done.rend(), [](auto& d) { return d.ok(); });
        last != impl_->done.rend())
      now = std::max(now, (**last)->time);
  const auto& answer = impl_->done.emplace_back(impl_->apply(std::move(t), now));
  if (replicated && !answer && !is_deterministic(answer.error()))
    impl_->closed = answer.error();
}

std::size_t transaction_group::size() const {
  return impl_->done.size();
}

} // namespace weir::records

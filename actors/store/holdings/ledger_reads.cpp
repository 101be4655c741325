// Keeps the blocks of a released DAG until the reads that began before have ended. Its references move to a holder of
// their own, which counts as an unfinished upload, so a restart releases it too.
#include "actors/store/holdings/holdings.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "storage/blocks/read_leases.hpp"

namespace weir {

namespace {

constexpr std::string_view reader_prefix = "read:";

read_leases::block_filter held_by(const records::record_store& records, const content_id& holder) {
  return [&records, holder](const cid& block) { return holds_block(records, holder, block).value_or(false); };
}

} // namespace

status block_ledger::hand_over_to_readers(const content_id& holder) {
  if (holder.value.starts_with(reader_prefix) || !blocks_->leases().any(held_by(*records_, holder)))
    return {};
  const content_id readers{std::string{reader_prefix} + holder.value};
  WEIR_CHECK(start_upload(readers));
  WEIR_CHECK(move_holdings(*records_, holder, readers));
  if (released_)
    released_();
  return {};
}

status block_ledger::release_after_reads() {
  WEIR_TRY(const auto holders, unfinished_uploads(std::string{reader_prefix}));
  for (const auto& holder : holders) {
    if (const std::lock_guard lock{mutex_}; blocks_->leases().any(held_by(*records_, holder), {}, released_))
      continue;
    WEIR_CHECK(release(holder));
    WEIR_CHECK(finish_upload(holder));
  }
  return {};
}

} // namespace weir

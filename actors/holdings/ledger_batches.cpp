// Adds and removes the references of many holders with few writes.
#include "actors/holdings/ledger.hpp"
#include "actors/holdings/ledger_rows.hpp"

#include <map>
#include <set>

namespace weir {

using namespace ledger_rows;

namespace {

/// For each block, the keys of the holders' table that are removed together.
using ending_references = std::map<std::string, std::set<std::string, std::less<>>>;

status write_upload_rows(records::record_store& records, std::span<const content_id> ids,
                         const std::optional<std::string>& value) {
  std::vector<local_mutation> rows;
  rows.reserve(ids.size());
  for (const auto& id : ids)
    rows.push_back({uploads_table, id.value, value});
  return records.local_write(rows, durability::lazy);
}

/// Removes the blocks that have no other reference, and returns their number.
result<std::uint64_t> remove_unreferenced(const records::record_store& records, block_store& blocks,
                                          const ending_references& ending) {
  std::uint64_t removed = 0;
  for (const auto& entry : ending) {
    bool has_others = false;
    WEIR_CHECK(records.local_scan(holders_table, {records::encode_prefix(entry.first), {}},
                                  [&](std::string_view key, std::string_view) {
                                    has_others = !entry.second.contains(key);
                                    return !has_others;
                                  }));
    if (has_others)
      continue;
    WEIR_CHECK(blocks.remove(cid::v1(codec::raw, as_bytes(entry.first))));
    ++removed;
  }
  return removed;
}

} // namespace

status block_ledger::start_uploads(std::span<const content_id> ids) {
  return write_upload_rows(*records_, ids, std::string{});
}

status block_ledger::finish_uploads(std::span<const content_id> ids) {
  return write_upload_rows(*records_, ids, std::nullopt);
}

status block_ledger::hold_all(std::span<const block_holding> holdings) {
  std::vector<local_mutation> rows;
  rows.reserve(2 * holdings.size());
  for (const auto& [holder, id] : holdings) {
    const auto block = text_of(id);
    rows.push_back({holders_table, key_of(block, holder.value), std::string{}});
    rows.push_back({holdings_table, key_of(holder.value, block), std::string{}});
  }
  const std::lock_guard lock{mutex_};
  return records_->local_write(rows, durability::lazy);
}

result<std::uint64_t> block_ledger::release_all(std::span<const content_id> holders,
                                                const std::function<bool(const cid&)>& except) {
  std::uint64_t dropped = 0;
  bool has_released = false;
  std::string after; // the last block of the first holder that was visited
  while (!holders.empty()) {
    const std::lock_guard lock{mutex_};
    ending_references ending;
    std::vector<local_mutation> rows;
    for (std::size_t visited = 0; visited < slice && !holders.empty();) {
      const auto& holder = holders.front();
      if (!except && after.empty())
        WEIR_CHECK(hand_over_to_readers(holder));
      WEIR_TRY(const auto held, some_held(holder, slice, after));
      for (const auto& block : held) {
        if (except && except(cid::v1(codec::raw, as_bytes(block))))
          continue;
        rows.push_back({holders_table, *ending[block].insert(key_of(block, holder.value)).first, std::nullopt});
        rows.push_back({holdings_table, key_of(holder.value, block), std::nullopt});
      }
      visited += std::max<std::size_t>(held.size(), 1);
      after = held.size() < slice ? std::string{} : held.back();
      if (after.empty())
        holders = holders.subspan(1);
    }
    if (rows.empty())
      continue;
    WEIR_TRY(const auto removed, remove_unreferenced(*records_, *blocks_, ending));
    WEIR_CHECK(records_->local_write(rows, durability::lazy));
    dropped += removed;
    has_released = true;
  }
  if (has_released && released_)
    released_();
  return dropped;
}

} // namespace weir

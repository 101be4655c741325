#include "actors/store/holdings/unpinned_usage.hpp"

#include "actors/store/holdings/holdings.hpp"
#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/holdings/unpinned.hpp"
#include "actors/store/holdings/usage.hpp"

#include <algorithm>

namespace weir {

namespace unpinned_counting {

constexpr const char* sizes_table = "unpinned-sizes";   // (holder, multihash) → bytes, of each block that counts
constexpr const char* totals_table = "unpinned-totals"; // holder → the sum of those
constexpr const char* older_table = "unpinned-bytes";   // holder → what an older version has counted
constexpr const char* ledger_table = "holdings";        // the ledger's (holder, multihash)

/// Guards the change of a total.
std::mutex& totals_mutex() {
  static std::mutex mutex;
  return mutex;
}

std::array<content_id, 2> holders_of(const owner_id& owner) {
  return {unpinned_holder(owner, true), unpinned_holder(owner, false)};
}

std::string key_of(const content_id& holder, const cid& block) {
  return records::encode_prefix(holder).append(as_text(block.multihash()));
}

result<std::uint64_t> number_at(const records::record_store& records, const char* table, const std::string& key) {
  WEIR_TRY(const auto value, records.local_find(table, key));
  return value ? records::decode_key<std::uint64_t>(*value).value_or(0) : 0;
}

result<bool> holds_any(const records::record_store& records, const content_id& holder) {
  bool any = false;
  WEIR_CHECK(records.local_scan(ledger_table, {records::encode_prefix(holder), {}},
                                [&any](std::string_view, std::string_view) { return !(any = true); }));
  return any;
}

/// Visits the holder's blocks in a table whose keys are (holder, multihash), as raw CIDs.
status each_block(const records::record_store& records, const char* table, const content_id& holder,
                  const std::function<status(const cid&)>& visit) {
  const auto prefix = records::encode_prefix(holder);
  status visited;
  WEIR_CHECK(records.local_scan(table, {prefix, {}}, [&](std::string_view key, std::string_view) {
    return (visited = visit(cid::v1(codec::raw, as_bytes(key.substr(prefix.size()))))).ok();
  }));
  return visited;
}

/// A size of 0 stops counting the block.
status set_size(records::record_store& records, const content_id& holder, const cid& block, std::uint64_t size) {
  const auto key = key_of(holder, block);
  const std::lock_guard lock{totals_mutex()};
  WEIR_TRY(const auto before, number_at(records, sizes_table, key));
  if (before == size)
    return {};
  WEIR_TRY(const auto total, number_at(records, totals_table, holder.value));
  const auto value_of = [](std::uint64_t n) { return n == 0 ? std::nullopt : std::optional{records::encode_key(n)}; };
  const std::array rows{
      records::local_mutation{sizes_table, key, value_of(size)},
      records::local_mutation{totals_table, holder.value, value_of(total - std::min(total, before) + size)}};
  return records.local_write(rows, records::durability::lazy);
}

/// Whether a pin of the owner other than `except` contains the block. The holders of one owner's pins are adjacent.
result<bool> is_pinned(const records::record_store& records, const owner_id& owner, const cid& block,
                       const content_id& except = {}) {
  const content_id prefix{std::string{pin_holder_prefix} + records::encode_prefix(owner)};
  WEIR_TRY(const auto holders, holders_of_block(records, block, prefix, 2));
  return std::ranges::any_of(holders,
                             [&](const content_id& h) { return h != except && h.value.starts_with(prefix.value); });
}

/// A block that is missing takes no room.
status count_held(records::record_store& records, block_ledger& ledger, const content_id& holder, const cid& block,
                  const content_id& except) {
  WEIR_TRY(const bool pinned, is_pinned(records, owner_of_unpinned(holder), block, except));
  return pinned ? status{} : set_size(records, holder, block, ledger.blocks().size_of(block).value_or(0));
}

} // namespace unpinned_counting

// The node's garbage collection empties a holder without changing its total, which the next import corrects.
result<std::uint64_t> unpinned_bytes(const records::record_store& records, const owner_id& owner) {
  using namespace unpinned_counting;
  std::uint64_t sum = 0;
  for (const auto& holder : holders_of(owner)) {
    WEIR_TRY(const auto total, number_at(records, totals_table, holder.value));
    WEIR_TRY(const bool held, total == 0 ? result<bool>{false} : holds_any(records, holder));
    sum += held ? total : 0;
  }
  return sum;
}

status admit_unpinned(records::record_store& records, const content_id& holder, const cid& block, std::uint64_t size,
                      std::uint64_t max_bytes) {
  using namespace unpinned_counting;
  const auto owner = owner_of_unpinned(holder);
  if (accounts::is_operator(owner))
    return {};
  WEIR_TRY(const auto counted, number_at(records, sizes_table, key_of(holder, block)));
  WEIR_TRY(const bool pinned, is_pinned(records, owner, block));
  const auto added = counted != 0 || pinned ? 0 : size;
  WEIR_CHECK(accounts::check_free(*records.snapshot(), records, owner, added));
  if (added == 0)
    return {};
  WEIR_TRY(const auto total, unpinned_bytes(records, owner));
  if (total + added > max_bytes)
    return fail(errc::disk_full,
                "Your imports exceed the limit for unpinned blocks. Run `ipfs repo gc`, or send DELETE /api/v1/blocks.",
                std::to_string(total + added), std::to_string(max_bytes) + " bytes");
  return set_size(records, holder, block, size);
}

status forget_released(records::record_store& records, const owner_id& owner, const std::vector<cid>& blocks) {
  using namespace unpinned_counting;
  for (const auto& holder : holders_of(owner)) {
    auto forget = [&](const cid& block) -> status {
      WEIR_TRY(const bool held, holds_block(records, holder, block));
      return held ? status{} : set_size(records, holder, block, 0);
    };
    for (const auto& block : blocks)
      WEIR_CHECK(forget(block));
    WEIR_TRY(const auto total, number_at(records, totals_table, holder.value));
    if (blocks.empty() && total != 0)
      WEIR_CHECK(each_block(records, sizes_table, holder, forget));
  }
  return {};
}

status uncount_pinned(records::record_store& records, const owner_id& owner, const content_id& pin) {
  using namespace unpinned_counting;
  for (const auto& holder : holders_of(owner)) {
    WEIR_TRY(const auto total, number_at(records, totals_table, holder.value));
    if (total != 0)
      WEIR_CHECK(each_block(records, ledger_table, pin,
                            [&](const cid& block) { return set_size(records, holder, block, 0); }));
  }
  return {};
}

status count_unpinned_again(records::record_store& records, block_ledger& ledger, const owner_id& owner,
                            const content_id& pin) {
  using namespace unpinned_counting;
  for (const auto& holder : holders_of(owner)) {
    if (accounts::is_operator(owner) || !ledger.holds_anything(holder))
      continue;
    WEIR_CHECK(each_block(records, ledger_table, pin, [&](const cid& block) -> status {
      WEIR_TRY(const bool held, holds_block(records, holder, block));
      return held ? count_held(records, ledger, holder, block, pin) : status{};
    }));
  }
  return {};
}

status count_older_unpinned(records::record_store& records, block_ledger& ledger) {
  using namespace unpinned_counting;
  std::vector<content_id> holders;
  WEIR_CHECK(records.local_scan(older_table, {}, [&holders](std::string_view key, std::string_view) {
    holders.emplace_back(std::string{key});
    return true;
  }));
  for (const auto& holder : holders) {
    if (!accounts::is_operator(owner_of_unpinned(holder)))
      WEIR_CHECK(each_block(records, ledger_table, holder,
                            [&](const cid& block) { return count_held(records, ledger, holder, block, {}); }));
    const records::local_mutation counted{older_table, holder.value, std::nullopt};
    WEIR_CHECK(records.local_write({&counted, 1}, records::durability::lazy));
  }
  return {};
}

} // namespace weir

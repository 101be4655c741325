// Adds and removes the references of many holders with few writes.
#include "actors/store/holdings/damaged_pieces.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/ledger_rows.hpp"
#include "storage/records/prefix_scan.hpp"

#include <algorithm>

namespace weir {

using namespace ledger_rows;

namespace {

using records::scan_step;

/// A release sorts this many references by their blocks, and removes them in steps that each hold the mutex.
constexpr std::size_t max_sorted_references = 32'768, references_per_step = 64;

struct block_reference {
  std::string block; ///< its multihash
  std::string_view holder;

  friend auto operator<=>(const block_reference&, const block_reference&) = default;
};

records::key_scanner local_keys(const records::record_store& records, const char* table) {
  return [&records, table](const records::scan_range& range, const auto& visit) {
    return records.local_scan(table, range, [&visit](std::string_view key, std::string_view) { return visit(key); });
  };
}

/// Reads the next references of the sorted holders, and advances `holders` and `after` past them.
result<std::vector<block_reference>> next_references(const records::record_store& records,
                                                     std::span<const content_id*>& holders, std::string& after) {
  std::vector<block_reference> found;
  auto finished = holders.size();
  records::prefix_list prefixes{holders.size(), [&](std::size_t i) { return records::encode_prefix(*holders[i]); }};
  prefixes.after = after;
  const auto add = [&](std::size_t i, std::string_view key) {
    if (auto parts = records::decode_key<pair_key>(key))
      found.push_back({std::move(std::get<1>(*parts)), holders[i]->value});
    if (found.size() < max_sorted_references)
      return scan_step::next_key;
    finished = i;
    after = key;
    return scan_step::stop;
  };
  WEIR_CHECK(records::scan_prefixes(local_keys(records, holdings_table), std::move(prefixes), add));
  holders = holders.subspan(finished);
  std::ranges::sort(found);
  return found;
}

status write_upload_rows(records::record_store& records, std::span<const content_id> ids,
                         const std::optional<std::string>& value) {
  std::vector<local_mutation> rows;
  rows.reserve(ids.size());
  for (const auto& id : ids)
    rows.push_back({uploads_table, id.value, value});
  return records.local_write(rows, durability::lazy);
}

/// Removes the sorted references and the blocks that nothing else needs. Returns the number of those blocks.
result<std::uint64_t> remove_references(records::record_store& records, block_store& store, damaged_pieces& damaged,
                                        std::span<const block_reference> ending, bool is_one_of_many) {
  std::vector<std::string> blocks;
  std::vector<local_mutation> rows;
  rows.reserve(2 * ending.size());
  for (const auto& [block, holder] : ending) {
    if (blocks.empty() || blocks.back() != block)
      blocks.push_back(block);
    rows.push_back({holders_table, key_of(block, holder), std::nullopt});
  }
  std::vector<bool> has_others(blocks.size());
  const auto prefix = [&blocks](std::size_t i) { return records::encode_prefix(blocks[i]); };
  const auto note = [&](std::size_t i, std::string_view key) {
    has_others[i] = !std::ranges::binary_search(rows, key, {}, &local_mutation::key);
    return has_others[i] ? scan_step::next_prefix : scan_step::next_key;
  };
  WEIR_CHECK(records::scan_prefixes(local_keys(records, holders_table), {blocks.size(), prefix, is_one_of_many}, note));
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    const auto id = cid::v1(codec::raw, as_bytes(blocks[i]));
    if (!has_others[i] && store.has_only_own_copy(id)) {
      WEIR_TRY(has_others[i], damaged.need(id.multihash()));
    }
    if (!has_others[i])
      WEIR_CHECK(store.remove(id));
  }
  for (const auto& [block, holder] : ending)
    rows.push_back({holdings_table, key_of(holder, block), std::nullopt});
  WEIR_CHECK(records.local_write(rows, durability::lazy));
  return static_cast<std::uint64_t>(std::ranges::count(has_others, false));
}

} // namespace

std::unique_lock<std::mutex> block_ledger::lock_in_turn() {
  const std::lock_guard next{next_turn_};
  return std::unique_lock{mutex_};
}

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
  const auto lock = lock_in_turn();
  return records_->local_write(rows, durability::lazy);
}

result<std::uint64_t> block_ledger::release_all(std::span<const content_id> holders,
                                                const std::function<bool(const cid&)>& except) {
  std::vector<const content_id*> sorted;
  sorted.reserve(holders.size());
  for (const auto& holder : holders) {
    sorted.push_back(&holder);
    if (except)
      continue;
    const auto lock = lock_in_turn();
    WEIR_CHECK(hand_over_to_readers(holder));
  }
  const auto name = [](const content_id* id) { return std::string_view{id->value}; };
  std::ranges::sort(sorted, {}, name);
  sorted.erase(std::ranges::unique(sorted, {}, name).begin(), sorted.end());
  std::uint64_t dropped = 0;
  bool has_released = false;
  damaged_pieces damaged{*records_, *blocks_};
  std::string after;
  for (std::span rest{sorted}; !rest.empty();) {
    WEIR_TRY(auto held, next_references(*records_, rest, after));
    const bool are_many = held.size() >= records::min_prefixes_to_step;
    for (std::size_t next = 0; next < held.size();) {
      const auto lock = lock_in_turn();
      std::vector<block_reference> ending;
      for (const auto end = std::min(next + references_per_step, held.size()); next < end; ++next)
        if (!except || !except(cid::v1(codec::raw, as_bytes(held[next].block))))
          ending.push_back(std::move(held[next]));
      if (ending.empty())
        continue;
      WEIR_CHECK(check_complete(*records_, complete_.ok()));
      WEIR_TRY(const auto removed, remove_references(*records_, *blocks_, damaged, ending, are_many));
      dropped += removed;
      has_released = true;
    }
  }
  if (has_released && released_)
    released_();
  return dropped;
}

} // namespace weir

#include "actors/store/holdings/ledger.hpp"

#include "actors/model/gate/unread_twins.hpp"
#include "actors/store/holdings/damaged_pieces.hpp"
#include "actors/store/holdings/holdings.hpp"
#include "actors/store/holdings/ledger_rows.hpp"
#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/holdings/stored_copies.hpp"
#include "actors/store/holdings/unpinned.hpp"
#include "storage/ipld/links.hpp"
#include "storage/support/crash_point.hpp"

#include <cstring>

namespace weir {

using namespace ledger_rows;

namespace {

/// A removed duplicate of offloaded data is no garbage, because only the release gate may give it up.
result<bool> holds_only_garbage(const records::reader& state, const content& c, twin_evidence& twins) {
  if (c.state != content_state::removed)
    return false;
  WEIR_TRY(const auto pieces, find_offloaded_twin(state, c, twins));
  return pieces.empty();
}

/// Answers "no" only if that can be relied on: see `check_complete`.
result<bool> is_referenced(const records::record_store& records, bytes_view multihash, bool is_rebuilt,
                           bool has_permit = false) {
  bool any = false;
  WEIR_CHECK(records.local_scan(holders_table, {records::encode_prefix(std::string{as_text(multihash)}), {}},
                                [&any](std::string_view, std::string_view) { return !(any = true); }));
  if (!any)
    WEIR_CHECK(check_complete(records, is_rebuilt, has_permit));
  return any;
}

} // namespace

status block_ledger::start_upload(const content_id& id) {
  return start_uploads({&id, 1});
}

status block_ledger::finish_upload(const content_id& id) {
  return finish_uploads({&id, 1});
}

status block_ledger::hold(const content_id& holder, const cid& id) {
  const block_holding one{holder, id};
  return hold_all({&one, 1});
}

status block_ledger::sync() {
  local_mutation mark{uploads_table, "synced", std::nullopt};
  return records_->local_write({&mark, 1}, durability::synced);
}

result<std::vector<std::string>> block_ledger::some_held(const content_id& holder, std::size_t limit,
                                                         const std::string& after) const {
  std::vector<std::string> found;
  auto from = after.empty() ? std::string{} : key_of(holder.value, after);
  WEIR_CHECK(records_->local_scan(holdings_table, {records::encode_prefix(holder.value), from},
                                  [&](std::string_view key, std::string_view) {
                                    auto parts = records::decode_key<pair_key>(key);
                                    if (parts)
                                      found.push_back(std::get<1>(*parts));
                                    return found.size() < limit;
                                  }));
  return found;
}

bool block_ledger::holds_anything(const content_id& holder) const {
  auto some = some_held(holder, 1);
  return some && !some->empty();
}

bool block_ledger::lacks_rows(const content_id& id) const {
  auto begun = records_->local_find(uploads_table, id.value);
  return !begun || *begun || !holds_anything(id);
}

result<std::vector<cid>> block_ledger::lacking(const content_id& holder) const {
  return missing_blocks_of(*records_, *blocks_, holder, SIZE_MAX);
}

result<bool> block_ledger::held(bytes_view multihash) const {
  return is_referenced(*records_, multihash, complete_.ok());
}

block_store::keep_rule block_ledger::needed_blocks(const cid& leaving) const {
  return [this, has_permit = !leaving.empty(),
          damaged = damaged_pieces{*records_, *blocks_, leaving}](bytes_view multihash) mutable -> result<bool> {
    WEIR_TRY(const bool is_held, is_referenced(*records_, multihash, complete_.ok(), has_permit));
    return is_held ? result<bool>{true} : damaged.need(multihash);
  };
}

result<std::vector<content_id>> block_ledger::holders(const cid& block, std::size_t limit) const {
  std::vector<content_id> found;
  WEIR_CHECK(records_->local_scan(holders_table, {records::encode_prefix(text_of(block)), {}},
                                  [&](std::string_view key, std::string_view) {
                                    auto parts = records::decode_key<pair_key>(key);
                                    if (parts && !std::get<1>(*parts).starts_with(pin_holder_prefix)
                                        && owner_of_unpinned(content_id{std::get<1>(*parts)}).value.empty())
                                      found.emplace_back(std::get<1>(*parts));
                                    return found.size() < limit;
                                  }));
  return found;
}

result<bool> holds_blocks(const records::record_store& records, const content_id& holder) {
  bool any = false;
  WEIR_CHECK(records.local_scan(holdings_table, {records::encode_prefix(holder.value), {}},
                                [&any](std::string_view, std::string_view) { return !(any = true); }));
  return any;
}

result<std::vector<content_id>> holders_of_block(const records::record_store& records, const cid& block,
                                                 const content_id& after, std::size_t limit) {
  std::vector<content_id> found;
  const auto multihash = text_of(block);
  const auto from = after.value.empty() ? std::string{} : key_of(multihash, after.value);
  WEIR_CHECK(records.local_scan(holders_table, {records::encode_prefix(multihash), from},
                                [&](std::string_view key, std::string_view) {
                                  if (auto parts = records::decode_key<pair_key>(key))
                                    found.emplace_back(std::get<1>(*parts));
                                  return found.size() < limit;
                                }));
  return found;
}

result<bool> holds_block(const records::record_store& records, const content_id& holder, const cid& block) {
  WEIR_TRY(const auto row, records.local_find(holdings_table, key_of(holder.value, text_of(block))));
  return row.has_value();
}

result<bool> is_block_held(const records::record_store& records, bytes_view multihash) {
  return is_referenced(records, multihash, false);
}

status move_holdings(records::record_store& records, const content_id& from, const content_id& to) {
  for (std::string after;;) {
    std::vector<local_mutation> rows;
    WEIR_CHECK(records.local_scan(holdings_table, {records::encode_prefix(from.value), after},
                                  [&](std::string_view key, std::string_view) {
                                    const auto block = key.substr(records::encode_prefix(from.value).size());
                                    rows.push_back({holders_table, key_of(block, to.value), std::string{}});
                                    rows.push_back({holdings_table, key_of(to.value, block), std::string{}});
                                    rows.push_back({holders_table, key_of(block, from.value), std::nullopt});
                                    rows.push_back({holdings_table, std::string{key}, std::nullopt});
                                    return rows.size() < 16 * slice;
                                  }));
    if (rows.empty())
      return {};
    after = rows.back().key;
    WEIR_CHECK(records.local_write(rows, durability::lazy));
  }
}

result<std::uint64_t> block_ledger::release(const content_id& holder, const std::function<bool(const cid&)>& except) {
  return release_all({&holder, 1}, except);
}

result<kept_blocks> block_ledger::keep_only(const content_id& holder, const cid& root) {
  kept_blocks kept;
  std::unordered_set<std::size_t> needed; // hashes: a collision keeps a block that nobody needs
  auto open = [&](const cid& id, std::vector<cid>& links) -> status {
    needed.insert(std::hash<std::string>{}(text_of(id)));
    WEIR_TRY(auto size, blocks_->size_of(id));
    ++kept.blocks;
    kept.bytes += size;
    if (id.codec() == codec::raw)
      return {};
    WEIR_TRY(auto block, blocks_->get(id));
    return links_of(id, block, links);
  };
  WEIR_CHECK(walk_dag(root, open));
  WEIR_CHECK(release(holder, [&](const cid& id) { return needed.contains(std::hash<std::string>{}(text_of(id))); }));
  return kept;
}

result<content_id> block_ledger::next_holder(const content_id& after) const {
  content_id found;
  auto last_of = after.value.empty() ? std::string{} : records::encode_prefix(after.value) + '\xff';
  WEIR_CHECK(records_->local_scan(holdings_table, {{}, last_of}, [&](std::string_view key, std::string_view) {
    auto parts = records::decode_key<pair_key>(key);
    if (parts)
      found = content_id{std::get<0>(*parts)};
    return !parts || found == after;
  }));
  return found == after ? content_id{} : found;
}

result<std::uint64_t> block_ledger::release_removed(const records::reader& state,
                                                    const std::function<status()>& go_on) {
  std::uint64_t dropped = 0;
  twin_evidence twins;
  for (content_id at;;) {
    WEIR_CHECK(go_on());
    WEIR_TRY(at, next_holder(at));
    if (at.value.empty())
      return dropped;
    WEIR_TRY(auto c, state.find<content>(at));
    WEIR_TRY(const bool is_garbage,
             c ? holds_only_garbage(state, c->value, twins) : result<bool>{!owner_of_unpinned(at).value.empty()});
    if (!is_garbage)
      continue; // a pin, or an upload that goes on
    WEIR_TRY(auto blocks, c ? release(at) : release(at, [&at](const cid&) { return import_in_progress(at); }));
    dropped += blocks;
  }
}

result<garbage> block_ledger::collect(const records::reader& state, const std::function<status()>& go_on) {
  garbage out;
  WEIR_CHECK(complete_);
  WEIR_CHECK(check_complete(*records_, true));
  WEIR_TRY(out.blocks, release_removed(state, go_on));
  const auto is_needed = needed_blocks();
  WEIR_CHECK(blocks_->for_each_loose([&](bytes_view multihash, std::uint64_t size) -> status {
    WEIR_CHECK(go_on());
    std::lock_guard lock{mutex_};
    WEIR_TRY(bool needed, is_needed(multihash));
    if (needed)
      return {};
    ++out.blocks;
    out.bytes += size;
    return blocks_->remove(cid::v1(codec::raw, multihash));
  }));
  WEIR_TRY(auto packs, compact(go_on));
  out.packs = packs.packs;
  out.pack_bytes = packs.freed;
  return out;
}

result<garbage> block_ledger::count_garbage(const records::reader& state, const std::function<status()>& go_on) {
  WEIR_CHECK(complete_);
  WEIR_CHECK(check_complete(*records_, true));
  damaged_pieces damaged{*records_, *blocks_};
  twin_evidence twins;
  auto needed = [this, &state, &damaged, &twins](bytes_view multihash) -> result<bool> {
    WEIR_TRY(const auto all, holders(cid::v1(codec::raw, multihash), SIZE_MAX));
    for (const auto& holder : all) {
      WEIR_TRY(const auto record, state.find<content>(holder));
      WEIR_TRY(const bool is_garbage, record ? holds_only_garbage(state, record->value, twins) : result<bool>{false});
      if (!is_garbage)
        return true;
    }
    return damaged.need(multihash);
  };
  garbage out;
  WEIR_CHECK(blocks_->for_each_loose([&](bytes_view multihash, std::uint64_t size) -> status {
    WEIR_CHECK(go_on());
    WEIR_TRY(const bool keep, needed(multihash));
    out.blocks += keep ? 0 : 1;
    out.bytes += keep ? 0 : size;
    return {};
  }));
  WEIR_TRY(const auto packs, blocks_->compact(needed, go_on, true));
  out.packs = packs.packs;
  out.pack_bytes = packs.freed;
  return out;
}

result<store_compaction> block_ledger::compact(const std::function<status()>& go_on) {
  WEIR_CHECK(complete_);
  // A release marks a block's pack for compaction before it deletes the block's rows. A count between those two steps
  // would clear the mark and still find the block held, so that the pack stayed until the next start.
  const auto is_needed = [this, keep = needed_blocks()](bytes_view multihash) {
    const std::lock_guard lock{mutex_};
    return keep(multihash);
  };
  return blocks_->compact(is_needed, go_on);
}

result<std::vector<content_id>> block_ledger::unfinished_uploads(const std::string& prefix) const {
  std::vector<content_id> unfinished;
  WEIR_CHECK(records_->local_scan(uploads_table, {prefix, {}}, [&](std::string_view key, std::string_view) {
    unfinished.emplace_back(std::string{key});
    return true;
  }));
  return unfinished;
}

status block_ledger::drop_leftovers(const records::reader& state) {
  WEIR_TRY(const auto unfinished, unfinished_uploads());
  for (auto& id : unfinished) {
    WEIR_TRY(auto record, state.find<content>(id));
    if (!record) {
      WEIR_TRY([[maybe_unused]] auto dropped, release(id));
    }
    WEIR_CHECK(finish_upload(id));
  }
  return {};
}

status held_sink::commit() {
  WEIR_CHECK(writer_->commit());
  if (references_)
    WEIR_CHECK(references_->commit());
  return ledger_.sync();
}

status held_sink::refer_to(const std::filesystem::path& file, std::uint64_t offset) {
  if (!references_)
    references_ = ledger_.blocks().references();
  WEIR_CHECK(references_->begin(file));
  referring_ = true;
  referred_to_ = offset;
  return {};
}

status held_sink::refer(const cid& id, std::uint64_t size, bool fresh) {
  auto at = std::exchange(referred_to_, referred_to_ + size);
  WEIR_CHECK(ledger_.hold(holder_, id));
  WEIR_CHECK(references_->add(id, at, static_cast<std::uint32_t>(size)));
  blocks_ += fresh ? 1 : 0;
  size_ += fresh ? size : 0;
  return {};
}

status held_sink::hold_stored(const cid& id, std::uint64_t size) {
  WEIR_CHECK(ledger_.hold(holder_, id));
  if (!ledger_.blocks().has(id))
    return block_not_found(id);
  if (seen_.insert(fingerprint(id)).second) {
    ++blocks_;
    stored_size_ += size;
  }
  return {};
}

std::uint64_t held_sink::fingerprint(const cid& id) {
  std::uint64_t first = 0;
  auto digest = id.digest();
  std::memcpy(&first, digest.data(), std::min(sizeof first, digest.size()));
  return first;
}

status held_sink::write(const cid& id, bytes_view block) {
  bool fresh = seen_.insert(fingerprint(id)).second;
  if (referring_ && id.codec() == codec::raw)
    return refer(id, block.size(), fresh);
  if (!fresh && ledger_.blocks().has(id))
    return {};
  if (!packs_ && size_ >= pack_after_) {
    WEIR_CHECK(writer_->commit());
    writer_ = ledger_.blocks().pack_writer();
    packs_ = true;
  }
  WEIR_CHECK(ledger_.hold(holder_, id));
  WEIR_CHECK(writer_->put(id, block));
  if (!fresh)
    return {}; // on its way in a pack
  ++blocks_;
  size_ += block.size();
  return {};
}

} // namespace weir

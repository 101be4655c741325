// The rows of the ledger are in local tables, which no journal can give back.
// What is in no piece yet lives by them alone: when they are lost, their lack
// must not be taken for "nobody needs it".
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/replicas/pins.hpp"
#include "actors/store/holdings/holdings.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/ledger_rows.hpp"
#include "messages/support/log.hpp"
#include "storage/ipld/links.hpp"
#include "storage/records/leveldb/damage_note.hpp"
#include "storage/records/leveldb/local_mark.hpp"

namespace weir {

namespace {

/// It has its bytes here, and no piece that is to keep them: it is in none, or a piece of it is only with providers.
result<bool> lives_by_rows(const records::reader& state, const content& c) {
  if (!c.local || c.state == content_state::removed)
    return false;
  WEIR_TRY(auto places, places_of(state, c.id));
  for (auto& at : places.parts) {
    WEIR_TRY(auto p, state.get<piece>(at.piece));
    if (!p.value.local)
      return true;
  }
  return places.parts.empty();
}

} // namespace

status ledger_rows::check_complete(const records::record_store& records, bool is_rebuilt, bool has_permit) {
  if (!has_permit)
    WEIR_CHECK(records::check_no_known_damage(records));
  WEIR_TRY(const auto mark, records.local_find(records::local_mark_table, records::local_mark));
  if (mark ? mark->empty() : is_rebuilt)
    return {};
  return fail(errc::precondition,
              "The block references were lost and are not rebuilt yet, so no block is deleted. Restart the node.");
}

/// What is damaged is held, too: it may come again. What is below it nobody knows.
result<bool> block_ledger::hold_dag(const content& c, bool note_missing) {
  bool rebuilt = false;
  auto open = [&](const cid& id, std::vector<cid>& links) -> status {
    if (id.hash_code() != hash_code::identity) {
      rebuilt = rebuilt || !holds_block(*records_, c.id, id).value_or(false);
      WEIR_CHECK(hold(c.id, id));
    }
    if (note_missing && !blocks_->has(id)) {
      note_missing = false;
      const records::local_mutation row{incomplete_contents_table, c.id.value, id.text()};
      WEIR_CHECK(records_->local_write({&row, 1}, records::durability::lazy));
    }
    if (id.codec() == codec::raw)
      return {};
    auto block = blocks_->get(id);
    if (!block && block.error().code == errc::io) // the next start may be able to read it
      return block.error();
    if (auto read = block ? links_of(id, *block, links) : status{block.error()}; !read)
      spdlog::error(
          "content {}: cannot read block {}, so the blocks that it links to are not protected from deletion: {}",
          c.id.value, id.text(), to_string(read.error()));
    return {};
  };
  WEIR_CHECK(start_upload(c.id)); // so that an interrupted walk is repeated
  WEIR_CHECK(walk_dag(c.cid, open));
  WEIR_CHECK(finish_upload(c.id));
  return rebuilt;
}

void block_ledger::hold_again(const records::reader& state) {
  const auto marked = records_->local_find(records::local_mark_table, records::local_mark);
  const bool whole = marked && *marked;
  const auto in_cluster = cluster::is_clustered(state);
  const bool clustered = in_cluster && *in_cluster;
  std::size_t count = 0;
  auto look = [&](const content& c) -> status {
    if (whole && !lacks_rows(c.id))
      return {};
    if (clustered && !blocks_->has(c.cid)) // other members have it
      return {};
    WEIR_TRY(const bool rebuilt, hold_dag(c, !clustered));
    count += rebuilt ? 1 : 0; // a kill right after its commit leaves an unfinished upload that has all its references
    return {};
  };
  // The uploads of a batch finish after all its references are synced, so one member speaks for it. That member is
  // repaired last. Copies from other members and repacked contents give no such evidence.
  auto look_at_set = [&](const content_set& set) -> status {
    WEIR_TRY(const bool needed, lives_by_rows(state, set.sample));
    const auto is_packed = [](const moment& m) { return m.state >= static_cast<std::uint8_t>(content_state::packed); };
    const bool is_new_batch = whole && !clustered && std::ranges::none_of(set.sample.life, is_packed);
    if (!needed || (is_new_batch && !lacks_rows(set.sample.id)))
      return {};
    WEIR_TRY(const auto members, records::members_of(state, set, set.count));
    for (auto member = members.rbegin(); member != members.rend(); ++member)
      WEIR_CHECK(look(member->value));
    return {};
  };
  auto look_at_all = [&]() -> status {
    WEIR_CHECK(records::each_set(state, [&](const content_set& set) -> result<bool> {
      WEIR_CHECK(look_at_set(set));
      return true;
    }));
    records::local_mutation mark{std::string{records::local_mark_table}, std::string{records::local_mark},
                                 std::string{records::pins_are_left}};
    return records_->local_write({&mark, 1}, records::durability::synced);
  };
  complete_ = !in_cluster ? in_cluster.error() : whole ? each_waiting_set(state, look_at_set) : look_at_all();
  if (complete_ && count > 0)
    complete_ = sync();
  if (count > 0)
    spdlog::warn("local tables were lost or truncated: rebuilt the block references of {} contents", count);
  if (!complete_)
    spdlog::error("cannot rebuild the block references, so no blocks will be deleted: {}",
                  to_string(complete_.error()));
}

} // namespace weir

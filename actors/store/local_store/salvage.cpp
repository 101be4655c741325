#include "actors/store/local_store/salvage.hpp"

#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/lifecycle/piece_move.hpp"
#include "actors/model/pieces/split_contents.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/pieces/leaving_contents.hpp"

#include <algorithm>

namespace weir {

namespace {

/// The state follows the deals a moment later, so it can still be `proposed` when the last of them has ended.
bool was_never_active(const content& c) {
  return (c.state >= content_state::packed && c.state < content_state::active)
         || (c.state == content_state::failed && c.local);
}

/// Whether the daily cleanup will move the content to the pieces of a twin, which needs no packing and no room.
result<bool> can_join_twin(const records::reader& state, const content& c) {
  bool found = false;
  WEIR_CHECK(each_with_cid(state, c.cid, [&](const stored<content>& other) -> result<bool> {
    const auto& twin = other.value;
    if (twin.state != content_state::active || twin.terms.own || twin.unverified || twin.copies == 0
        || needs_encryption(twin) != needs_encryption(c))
      return true;
    WEIR_TRY(const auto places, places_of(state, twin.id));
    WEIR_TRY(const bool is_missing, repair::is_out_of_reach(state, places));
    found = !is_missing && !places.old;
    return !found;
  }));
  return found;
}

/// Whether the content can be packed again now that this piece gives it no copies. A lost content with terms of its own
/// is left to its job.
result<bool> can_leave(const records::reader& state, const content& c, const placement& at) {
  WEIR_TRY(auto managed, datasets::managed_content(state, c.id));
  if ((at.parts != 1 && c.terms.own) || at.part == old_part || managed || c.unverified)
    return false;
  WEIR_TRY(const bool will_join, at.parts != 1 ? can_join_twin(state, c) : result<bool>{false});
  if (will_join)
    return false;
  if (was_never_active(c) || (c.state == content_state::degraded && !c.terms.own))
    return true;
  WEIR_TRY(auto old, state.find<placement>({c.id, old_part}));
  return old && c.state <= content_state::degraded;
}

result<bool> can_move_part(const records::reader& state, const content& c, const placement& at) {
  WEIR_TRY(const bool has_no_source, repair::has_no_source(state, at.piece));
  WEIR_TRY(const auto places, places_of(state, c.id));
  if (!has_no_source || c.state == content_state::failed || (places.old && !has_old_place(places, at)))
    return false;
  return can_leave(state, c, at);
}

/// Whether a part of an offloaded content is not on the disk, so that no room would let it leave whole.
result<bool> lacks_other_part(piece_shelf& shelf, const records::reader& state, const content& c, const placement& at) {
  if (c.local || at.parts == 1 || shelf.ledger().holds_anything(c.id))
    return false;
  WEIR_TRY(const auto places, places_of(state, c.id));
  WEIR_TRY(const bool is_here, has_every_part(places, [&shelf](const cid& id) { return shelf.has_file(id); }));
  return !is_here;
}

} // namespace

result<part_move_order> plan_part_salvage(const domain& d, const piece_shelf& shelf, const cid& piece_id) {
  const auto state = d.look();
  part_move_order order{piece_id, {}, can_move_part, true};
  WEIR_TRY(const auto p, state->get<piece>(piece_id));
  WEIR_TRY(const auto split, find_split_contents(*state, d.archive.get(), p.value));
  bool may_have_blocks = shelf.has_file(piece_id);
  for (const auto& id : split) {
    WEIR_TRY(const auto c, state->get<content>(id));
    WEIR_TRY(const auto places, places_of(*state, id));
    WEIR_TRY(const bool can,
             can_move_part(*state, c.value, *std::ranges::find(places.parts, piece_id, &placement::piece)));
    if (can)
      order.contents.insert(id);
    may_have_blocks = may_have_blocks || (can && (c.value.local || places.old));
  }
  if (!may_have_blocks) // finding that out would read from providers every day
    order.contents.clear();
  return order;
}

result<std::set<content_id>> hold_whole(piece_shelf& shelf, const records::reader& state, const cid& piece,
                                        const std::function<status()>& go_on, const std::set<content_id>& damaged) {
  std::set<content_id> whole;
  std::optional<error> no_room;
  WEIR_TRY(auto keys, state.keys<records::piece_contents>(piece));
  for (auto& [of, id, part] : keys) {
    WEIR_TRY(auto at, state.get<placement>({id, part}));
    WEIR_TRY(auto c, state.find<content>(id));
    WEIR_TRY(bool can, c ? can_leave(state, c->value, at.value) : result<bool>{false});
    if (!can || whole.contains(id))
      continue;
    WEIR_TRY(const bool lacks_part, lacks_other_part(shelf, state, c->value, at.value));
    const auto is_whole = lacks_part || damaged.contains(id) ? false : hold_blocks(shelf, c->value, go_on);
    if (!is_whole && is_whole.error().code != errc::disk_full && is_whole.error().code != errc::overloaded)
      return is_whole.error();
    WEIR_TRY(const bool is_replicated, cluster::is_content_replicated(state, id));
    if (!is_whole) // it stays for a later try, and the contents that have their room leave now
      no_room = is_whole.error();
    else if (*is_whole || is_replicated)
      whole.insert(id);
  }
  if (whole.empty() && no_room)
    return *no_room;
  return whole;
}

namespace {

/// These contents are unassigned again; the piece is retired when nobody is left in it.
result<transaction_builder> let_out(const records::reader& state, const std::set<content_id>& contents, epoch now,
                                    unix_ms time) {
  transaction_builder t;
  piece_move move{state, t};
  for (const auto& id : contents) {
    WEIR_TRY(const auto c, state.get<content>(id));
    auto after = c.value;
    after.lost = false; // the rollup does not see it again until it is packed
    after.problem = {};
    if (was_never_active(after)) { // what was safe once stays where it is
      after.failing_since = no_epoch;
      reach(after, content_state::stored, now, time);
    }
    WEIR_CHECK(move.requeue(c, std::move(after)));
  }
  WEIR_CHECK(move.finish());
  return t;
}

} // namespace

result<transaction_builder> take_out(const records::reader& state, const cid& piece_id,
                                     const std::set<content_id>& contents, epoch now, unix_ms time, bool& more) {
  constexpr std::size_t contents_per_step = 4096;
  WEIR_TRY(bool nobody, repair::has_no_source(state, piece_id));
  if (!nobody)
    return transaction_builder{};
  std::set<content_id> able;
  WEIR_TRY(auto keys, state.keys<records::piece_contents>(piece_id));
  for (auto& [of, id, part] : keys) {
    WEIR_TRY(auto at, state.get<placement>({id, part}));
    WEIR_TRY(auto c, state.find<content>(id));
    WEIR_TRY(bool can, c&& contents.contains(id) ? can_leave(state, c->value, at.value) : result<bool>{false});
    more = can && able.size() == contents_per_step;
    if (more)
      break;
    if (can)
      able.insert(id);
  }
  return let_out(state, able, now, time);
}

} // namespace weir

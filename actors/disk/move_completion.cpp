#include "actors/disk/move_completion.hpp"

#include "actors/filecoin/warm/current_sets.hpp"
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/lifecycle/piece_move.hpp"
#include "actors/recovery/catalog/name_coverage.hpp"
#include "actors/support/held_releases.hpp"
#include "actors/support/service/gate_wakeups.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/subscription.hpp"
#include "storage/records/loose_contents.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir {

namespace {

/// Whether the content's bucket found the same bytes in an existing piece, whose name list does not have the content.
result<bool> has_joined_twin(const records::reader& state, const content& c, const piece& p) {
  if (c.bucket == p.bucket)
    return false;
  WEIR_TRY(const auto b, state.find<bucket>(c.bucket));
  return b && std::ranges::find(b->value.pieces, p.cid) != b->value.pieces.end();
}

/// The parts that replace the content's old place.
result<std::vector<placement>> new_parts_of(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto places, places_of(state, id));
  auto parts = places.parts;
  std::erase_if(parts, [&places](const placement& at) { return !has_old_place(places, at); });
  return parts;
}

struct replacement_facts {
  piece record;
  revision placed{}; ///< the newest placement of a moved content
  bool has_unlisted = false, has_copies = false;
};

result<std::set<cid>> unrecoverable_of(const domain& env, const records::reader& state, const cid& old,
                                       const std::map<cid, replacement_facts>& replacements) {
  std::set<cid> found;
  WEIR_TRY(const auto settings, effective_archive_settings(state, env.archive.get()));
  if (!settings.has_catalog())
    return found;
  WEIR_TRY(const auto survey, recovery::survey_catalog(state, *env.archive));
  WEIR_TRY(const auto before, state.get<piece>(old));
  // The revision of the first placements is not kept, so any retrievable catalog is taken to have them.
  WEIR_TRY(const bool was_recoverable, recovery::is_packing_recoverable(state, survey, before.value, revision{1}));
  for (const auto& [id, facts] : replacements) {
    WEIR_TRY(const bool is_recoverable, recovery::is_packing_recoverable(
                                            state, survey, facts.has_unlisted ? piece{} : facts.record, facts.placed));
    if (was_recoverable && !is_recoverable)
      found.insert(id);
  }
  return found;
}

result<replacement_facts> examine_replacement(const records::reader& state, const cid& id) {
  WEIR_TRY(auto p, state.get<piece>(id));
  WEIR_TRY(const auto deals, copies_of_piece(state, id));
  return replacement_facts{.record = std::move(p.value), .has_copies = tally(deals).active > 0};
}

/// The gate's decision on one replacement, for contents with one target.
struct judged_replacement {
  std::optional<release_permit> permit;
  bool has_all_copies = false;
};

class move_completion final : public service {
public:
  move_completion()
      : service{with_gate_wakeups(
          {.events = {event_kind::content_requeued, event_kind::content_packed, event_kind::content_changed,
                      event_kind::content_removed, event_kind::content_failed},
           .contents = content_events::per_set})} {}

private:
  status start(const records::reader& state) override {
    return state.each<piece>([&](const stored<piece>& p) {
      if (const auto is_old = has_old_places(state, p.value.cid); !is_old || *is_old) // the pass reports a failed read
        mark_piece(p.value.cid);
    });
  }

  /// A mark for epoch 0 waits for the first tick.
  void mark_piece(const cid& id) { current_epoch() == no_epoch ? mark_at(id.text(), epoch{0}) : mark(id.text()); }

  void on_event(const event& e) override {
    if (!to_string(e.kind).starts_with("content."))
      return wake(piece_of_event(e));
    if (const auto old = newest()->get<placement>({content_id{e.subject}, old_part}))
      mark_piece(old->value.piece);
  }

  void on_notification(const notification& change) override { wake(change.piece); }

  void wake(const cid& changed) {
    const bool wakes_all = !replacements_.empty() && concerns_all_pieces(*newest(), changed);
    for (const auto& [old, pieces] : replacements_)
      if (wakes_all || changed == old || pieces.contains(changed))
        mark_piece(old);
  }

  task<nothing> reconcile(const std::string& key) override {
    const auto id = cid_of(key);
    replacements_.try_emplace(id); // so that a change during the read marks it again
    const auto find = [d = env(), id] { return find_moved_contents(d, *d.look(), id); };
    WEIR_AWAIT(const auto moved, run_blocking(pool_lane::read, find));
    list_held(id, moved.is_waiting);
    if (!moved.is_waiting) {
      replacements_.erase(id);
      co_return nothing{};
    }
    // The events of a replacement that was unknown until now were not followed during the read.
    if (std::exchange(replacements_[id], moved.replacements) != moved.replacements)
      mark(key);
    const auto build = [&](const records::reader& state) { return finish_moves(env(), state, id, moved); };
    WEIR_CO_TRY(const auto tried, build(*newest()));
    if (tried.empty())
      co_return nothing{};
    for (const auto& replacement : moved.replacements) {
      WEIR_CO_TRY(const auto deals, deals_of_piece(*newest(), replacement));
      WEIR_AWAIT_CHECK(warm::await_current_sets(*this, deals));
    }
    WEIR_AWAIT_CHECK(commit(build));
    crash_point("repacking.finished");
    mark(key);
    co_return nothing{};
  }

  void list_held(const cid& id, bool is_waiting) const {
    const auto p = newest()->get<piece>(id);
    const bool is_held = is_waiting && p && p->value.state != piece_state::retired;
    if (env().held)
      env().held->set({"old-piece", id.text(),
                       is_held ? "Contents have moved out of it, and their new copies are not yet as safe and as "
                                 "recoverable as these. It is repaired and renewed until they are."
                               : ""});
  }

  std::map<cid, std::set<cid>> replacements_; ///< by old piece
};

} // namespace

result<moved_contents> find_moved_contents(const domain& env, const records::reader& state, const cid& old) {
  moved_contents moved{.as_of = state.at()};
  std::map<cid, replacement_facts> replacements;
  WEIR_TRY(const auto keys, records::loose_keys_of_piece(state, old));
  for (const auto& [in, id, part] : keys) {
    if (part != old_part || moved.contents.size() == moved_contents::max_contents)
      continue;
    WEIR_TRY(const auto c, state.find<content>(id));
    if (!c || c->value.state > content_state::degraded)
      continue;
    moved.is_waiting = true;
    WEIR_TRY(const auto parts, new_parts_of(state, id));
    bool has_copies = !parts.empty();
    for (const auto& at : parts) {
      if (moved.replacements.insert(at.piece).second) {
        WEIR_TRY(replacements[at.piece], examine_replacement(state, at.piece));
      }
      auto& facts = replacements[at.piece];
      WEIR_TRY(const auto written, state.get<placement>({id, at.part}));
      WEIR_TRY(const bool is_twin, has_joined_twin(state, c->value, facts.record));
      facts.placed = std::max(facts.placed, written.rev);
      facts.has_unlisted = facts.has_unlisted || is_twin;
      has_copies = has_copies && facts.has_copies;
    }
    if (has_copies)
      moved.contents.push_back(id);
  }
  if (!moved.contents.empty()) {
    WEIR_TRY(moved.unrecoverable, unrecoverable_of(env, state, old, replacements));
  }
  return moved;
}

result<transaction_builder> finish_moves(const domain& env, const records::reader& state, const cid& old,
                                         const moved_contents& moved) {
  using records::fact;
  transaction_builder t;
  piece_move move{state, t};
  std::map<std::pair<cid, std::uint32_t>, judged_replacement> judged;
  const auto judge = [&](const cid& id, std::uint32_t copies) -> result<judged_replacement> {
    if (const auto known = judged.find({id, copies}); known != judged.end())
      return known->second;
    WEIR_TRY(const auto decision,
             release_gate(env, state).repacked_piece(old, id, copies, !moved.unrecoverable.contains(id), t));
    WEIR_TRY(const auto deals, copies_of_piece(state, id));
    return judged[{id, copies}] = {decision.permit, tally(deals_for({}, deals)).sound >= needed_copies(deals, copies)};
  };
  for (const auto& id : moved.contents) {
    WEIR_TRY(const auto c, state.get<content>(id));
    WEIR_TRY(const auto old_place, state.find<placement>({id, old_part}));
    WEIR_TRY(const auto parts, new_parts_of(state, id));
    if (!old_place || old_place->value.piece != old || c.value.state > content_state::degraded)
      continue;
    std::optional<release_permit> permit;
    bool stays_active = c.value.state == content_state::active;
    for (const auto& at : parts) {
      WEIR_TRY(const auto replacement, judge(at.piece, c.value.copies));
      WEIR_TRY(const auto written, state.get<placement>({id, at.part}));
      permit = written.rev <= moved.as_of ? replacement.permit : std::nullopt;
      stays_active = stays_active && replacement.has_all_copies;
      if (!permit)
        break;
    }
    if (!permit)
      continue;
    WEIR_CHECK(move.end_claim(*permit, *old_place));
    t.update(c, c.value);
    if (stays_active)
      t.say(event_kind::content_active, id.value, c.value.owner,
            {fact("piece", parts[0].piece), fact("cid", c.value.cid)});
    else // the rollup counts its copies again
      t.say(event_kind::content_changed, id.value, c.value.owner,
            {fact("name", c.value.name), fact("copies", c.value.copies)});
  }
  WEIR_CHECK(move.finish());
  return t;
}

std::shared_ptr<service> make_move_completion() {
  return std::make_shared<move_completion>();
}

} // namespace weir

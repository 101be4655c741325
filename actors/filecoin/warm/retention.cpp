#include "actors/filecoin/warm/retention.hpp"

#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_events.hpp"
#include "actors/model/gate/confirmed_copies.hpp"

namespace weir::warm {

namespace {

status end_warm_deal(const release_permit& permit, const records::reader& state, const deal_uuid& id, deal_moment at,
                     transaction_builder& t) {
  WEIR_TRY(const auto before, state.get<deal>(id));
  auto after = before.value;
  after.problem = {errc::cancelled, permit.reason() == release_reason::unwanted
                                        ? "No content needs the copy, so it is removed."
                                        : "Enough other copies are proven, so this one is removed."};
  after.alert = {};
  after.end = at.now;
  reach(after, deal_state::expired, at.now, at.time);
  t.update(before, after);
  return say_deal(state, t, event_kind::deal_expired, after);
}

/// Only contents on the copy's own terms count, or the gate would end it again.
result<bool> is_last_source(const domain& env, const records::reader& state, const deal& copy) {
  WEIR_TRY(const auto p, state.find<piece>(copy.piece));
  if (!p || p->value.local)
    return false;
  const auto can_do_without = [&copy](const content_set& set, std::uint32_t) {
    const auto& c = set.sample;
    return c.state == content_state::removed || c.copies == 0 || c.local
           || copy.content != (c.terms.own ? c.id : content_id{});
  };
  WEIR_TRY(const bool is_unwanted, each_placed_set(state, copy.piece, can_do_without));
  if (is_unwanted)
    return false;
  WEIR_TRY(const auto others, confirmed_copies(env, state, copy.piece, {.allows_same_disk = true}));
  return !others.has_enough;
}

} // namespace

result<transaction_builder> release_copies(const domain& env, const records::reader& state, const cid& piece_id,
                                           const warm_evidence& evidence, surplus_copies& outcome) {
  transaction_builder t;
  WEIR_TRY(outcome, release_gate(env, state).warm_copies(piece_id, evidence, t));
  for (const auto& [id, permit] : outcome.permits)
    WEIR_CHECK(end_warm_deal(permit, state, id, {env.clock->now(), env.world.wall()}, t));
  return t;
}

result<transaction_builder> reinstate_copy(const domain& env, const records::reader& state, const deal_uuid& id,
                                           epoch covered_from) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.get<deal>(id));
  if (before.value.state != deal_state::expired || !before.value.warm.rented)
    return t;
  WEIR_TRY(const bool is_needed, is_last_source(env, state, before.value));
  if (!is_needed)
    return t;
  auto after = before.value;
  after.problem = {};
  after.end = open_end;
  after.warm.proven_at = no_epoch;
  after.warm.covered_from = covered_from;
  reach(after, deal_state::activated, env.clock->now(), env.world.wall());
  t.update(before, after);
  WEIR_CHECK(say_deal(state, t, event_kind::deal_activated, after));
  return t;
}

} // namespace weir::warm

#include "actors/filecoin/warm/retention.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_events.hpp"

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

} // namespace

result<transaction_builder> release_copies(const domain& env, const records::reader& state, const cid& piece_id,
                                           const warm_evidence& evidence, surplus_copies& outcome) {
  transaction_builder t;
  WEIR_TRY(outcome, release_gate(env, state).warm_copies(piece_id, evidence, t));
  for (const auto& [id, permit] : outcome.permits)
    WEIR_CHECK(end_warm_deal(permit, state, id, {env.clock->now(), env.world.wall()}, t));
  return t;
}

} // namespace weir::warm

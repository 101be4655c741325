#include "actors/model/deals/outages.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_events.hpp"
#include "actors/support/chain_view.hpp"

namespace weir {

bool was_offline_since(const outside_world& world, unix_ms time) {
  return world.chain && world.chain->was_offline_since(time);
}

result<transaction_builder> end_market_deal(const records::reader& state, const outside_world& world,
                                            const deal_uuid& id, deal_state how, const problem& why,
                                            const deal_policy& policy, deal_moment at) {
  WEIR_TRY(const auto before, state.get<deal>(id));
  auto after = before.value;
  const bool lacks_piece = !after.transfer_token.empty() && after.bytes_served < after.transfer_size();
  const bool needs_node = after.state == deal_state::intended || (after.state == deal_state::proposed && lacks_piece);
  if (how != deal_state::failed || !needs_node || !was_offline_since(world, after.created))
    return end_deal(state, id, how, why, policy, at);
  after.problem = why;
  after.fate_unknown = false;
  reach(after, how, at.now, at.time);
  transaction_builder t;
  t.update(before, after);
  WEIR_CHECK(say_deal(state, t, event_kind::deal_failed, after));
  return t;
}

} // namespace weir

#include "actors/deals/budget/upkeep.hpp"

#include "actors/catalog/old_place.hpp"
#include "actors/deals/records/deal_records.hpp"

#include <algorithm>
#include <set>

namespace weir::budgets {

namespace {

constexpr epoch_delta max_upkeep_horizon = 90 * epochs_per_day;

bool was_active_once(const deal& d) {
  return std::ranges::any_of(d.life, [](const moment& m) {
    const auto state = static_cast<deal_state>(m.state);
    return state == deal_state::activated || state == deal_state::active;
  });
}

token_amount average_price(const std::vector<deal>& deals) {
  token_amount sum;
  std::uint64_t count = 0;
  for (const auto& d : deals)
    if (was_active_once(d)) {
      sum = sum + funds_of(d);
      ++count;
    }
  return sum.divided_by(std::max<std::uint64_t>(count, 1));
}

status add_upkeep(const records::reader& state, const piece& p, const deal_policy& policy, epoch until,
                  upkeep_costs& costs) {
  WEIR_TRY(const auto all, deals_of_piece(state, p.cid));
  const auto add = [&](const auto& kept, const content_id& own) {
    const auto deals = deals_for(own, all);
    if (const auto count = upkeep_deals(plan_deals(kept, deals, policy, until), deals); count > 0)
      costs[{p.cid, own}] = average_price(deals) * token_amount{count};
  };
  add(p, {});
  WEIR_TRY(const auto contents, contents_on_own_terms(state, p));
  for (const auto& c : contents)
    add(c, c.id);
  return {};
}

} // namespace

std::uint32_t upkeep_deals(const deal_plan& plan, const std::vector<deal>& deals) {
  std::set<address> providers;
  for (const auto& d : deals)
    if (was_active_once(d))
      providers.insert(d.provider);
  const auto had = static_cast<std::uint32_t>(providers.size());
  return std::min(plan.wanted, had - std::min(had, plan.lasting));
}

result<bool> continues_old_piece(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(piece_id));
  for (const auto& [in, id, part] : keys) {
    WEIR_TRY(const auto old, state.find<placement>({id, old_part}));
    if (old && part != old_part)
      return true;
  }
  return false;
}

result<upkeep_costs> expected_upkeep(const records::reader& state, const deal_policy& policy, epoch now) {
  upkeep_costs costs;
  status added;
  WEIR_CHECK(state.each<piece>([&](const stored<piece>& p) {
    if (p.value.state != piece_state::retired)
      added = add_upkeep(state, p.value, policy, now + std::min(policy.budget.period, max_upkeep_horizon), costs);
    return added.ok();
  }));
  if (!added)
    return added.error();
  return costs;
}

} // namespace weir::budgets

#include "actors/filecoin/deals/maker/target_plan.hpp"

#include "actors/model/datasets/piece_urls.hpp"
#include "actors/model/deals/needs.hpp"

#include <algorithm>

namespace weir {

bool target_plan::is_hosted_here() const {
  return !replicated || (!replicated->value.offline && !datasets::is_hosted_elsewhere(replicated->value));
}

std::uint32_t target_plan::count_upkeep() const {
  return budgets::upkeep_deals(plan, deals_for(key.own, present));
}

token_amount target_plan::price() const {
  token_amount sum;
  for (const auto& intent : intents)
    sum = sum + funds_of(intent);
  return sum;
}

deal_urgency target_plan::urgency() const {
  deal_urgency rank{.copies = plan.lasting, .is_paid = payment == payment_check::passed};
  if (!plan.renew.empty() && plan.lasting == 0)
    rank.deadline = std::ranges::max(plan.renew, {}, &deal::end).end.value;
  return rank;
}

} // namespace weir

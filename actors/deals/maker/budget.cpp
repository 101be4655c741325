#include "actors/deals/maker/budget.hpp"

namespace weir {

result<token_amount> budget_spent(const records::reader& state, const deal_budget& budget, epoch now) {
  token_amount sum;
  WEIR_CHECK(state.each<deal>([&](const records::stored<deal>& stored) {
    const auto& d = stored.value;
    bool unpaid = d.state == deal_state::rejected || (d.state == deal_state::failed && d.id.value == 0);
    if (!unpaid && !d.imported && now - d.created_at < budget.period)
      sum = sum + funds_of(d);
  }));
  return sum;
}

error budget_exceeded(const deal_budget& budget, const token_amount& spent, const token_amount& needed) {
  auto period = budget.period % epochs_per_day == 0 ? std::to_string(budget.period / epochs_per_day) + "d"
                                                    : std::to_string(budget.period) + "epochs";
  return fail(errc::over_budget,
              "The missing deals cost " + needed.fil() + ", and " + spent.fil() + " of the budget of "
                  + budget.limit.fil() + "/" + period
                  + " is spent. Raise --budget, or wait until earlier deals leave its period.",
              (spent + needed).decimal(), budget.limit.decimal());
}

} // namespace weir

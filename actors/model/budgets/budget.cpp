#include "actors/model/budgets/budget.hpp"

namespace weir {

bool may_be_paid(const deal& d, epoch now) {
  if (d.imported || d.state == deal_state::rejected)
    return false;
  if (d.state != deal_state::failed || d.id.value != 0)
    return true;
  return now <= d.start && (d.problem.code == errc::timeout || d.problem.code == errc::deal_rejected);
}

std::string budget_text(const deal_budget& budget) {
  return budget.limit.fil() + "/"
         + (budget.period % epochs_per_day == 0 ? std::to_string(budget.period / epochs_per_day) + "d"
                                                : std::to_string(budget.period) + "epochs");
}

result<token_amount> budget_spent(const records::reader& state, const deal_budget& budget, epoch now) {
  token_amount sum;
  WEIR_CHECK(state.each<deal>([&](const records::stored<deal>& stored) {
    const auto& d = stored.value;
    if (may_be_paid(d, now) && now - d.created_at < budget.period)
      sum = sum + funds_of(d);
  }));
  return sum;
}

std::string upkeep_text(const token_amount& upkeep) {
  return upkeep.zero() ? "" : " Repairs and renewals go first and need " + upkeep.fil() + ".";
}

error budget_exceeded(const deal_budget& budget, const token_amount& spent, const token_amount& needed,
                      const token_amount& upkeep) {
  return fail(errc::over_budget,
              "The missing deals cost " + needed.fil() + ", and " + spent.fil() + " of the budget of "
                  + budget_text(budget) + " is spent." + upkeep_text(upkeep)
                  + " Raise --budget, or wait until earlier deals leave its period.",
              (spent + upkeep + needed).decimal(), budget.limit.decimal());
}

} // namespace weir

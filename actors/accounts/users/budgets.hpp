#pragma once
// Reads, changes and shows the budgets of users.
#include "actors/model/budgets/user_budgets.hpp"
#include "actors/support/schema/type.hpp"

namespace weir {

struct budget_view {
  token_amount limit, spent, remaining;
  epoch_delta period = 0;

  static budget_view of(const token_amount& limit, epoch_delta period, const token_amount& spent);
  void describe(schema::builder& f);
};

/// Nothing for an owner without a budget.
result<std::optional<budget_view>> user_budget_view(const records::reader& state, const owner_id& owner, epoch now);

/// Adds the change to `t`, unless `text` is absent. An amount in FIL or USDFC sets the budget of that currency, and
/// `none` or `no-usdfc` removes it. Returns the budget in FIL as it will be.
result<std::optional<budget_view>> change_user_budget(const records::reader& state, const owner_id& owner,
                                                      const std::optional<std::string>& text, epoch now,
                                                      transaction_builder& t);

} // namespace weir

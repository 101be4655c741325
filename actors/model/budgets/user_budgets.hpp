#pragma once
// What the node pays for each user's data. A user's share of a deal is recorded in the transaction that intends the
// deal, and counts under the same rules as the deal does in the node's budget.
#include "actors/model/budgets/piece_shares.hpp"
#include "actors/model/budgets/tables.hpp"
#include "actors/support/committer.hpp"

namespace weir::budgets {

result<std::map<owner_id, user_budget>> all_user_budgets(const records::reader& state);

/// Sets or removes the budget. A first budget also counts the deals that were made earlier in its period.
status set_user_budget(const records::reader& state, const user_budget& wanted, epoch now, transaction_builder& t);

/// The user's charges in the period that ends at `now`.
result<token_amount> user_spent(const records::reader& state, const user_budget& budget, epoch now);

/// errc::over_budget for deals of which the user's share is `needed`. `upkeep` is kept free for repairs and renewals.
error user_budget_exceeded(const user_budget& budget, const token_amount& spent, const token_amount& needed,
                           const token_amount& upkeep = {});

} // namespace weir::budgets

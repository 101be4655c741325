#pragma once
// The node's budget for deals (--budget). A deal counts with its whole price from the epoch of its intent until the
// budget's period has passed, unless it can no longer reach the chain. The sum is derived from the deal records, so it
// survives restarts.
#include "actors/model/deals/plan.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// Whether the deal is or was on chain, or can still get there. A provider that failed a deal still has its signed
/// proposal, and can publish it until its start epoch.
bool may_be_paid(const deal& d, epoch now);

/// As in "10 FIL/30d".
std::string budget_text(const deal_budget& budget);

/// The price of the deals that count in the period that ends at `now`.
result<token_amount> budget_spent(const records::reader& state, const deal_budget& budget, epoch now);

/// A sentence, after a space, about what is kept free for repairs and renewals. Empty if that is nothing.
std::string upkeep_text(const token_amount& upkeep);

/// errc::over_budget for deals that cost `needed`, with what is spent and how to proceed. `upkeep` is kept free for
/// repairs and renewals.
error budget_exceeded(const deal_budget& budget, const token_amount& spent, const token_amount& needed,
                      const token_amount& upkeep = {});

} // namespace weir

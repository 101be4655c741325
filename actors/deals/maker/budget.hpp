#pragma once
// The node's budget for deals (--budget). A deal counts with its whole price from the epoch of its intent until the
// budget's period has passed, unless it was rejected or failed before it reached the chain. The sum is derived from the
// deal records, so it survives restarts.
#include "actors/deals/maker/plan.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// The price of the deals that count in the period that ends at `now`.
result<token_amount> budget_spent(const records::reader& state, const deal_budget& budget, epoch now);

/// errc::over_budget for deals that cost `needed`, with what is spent and how to proceed.
error budget_exceeded(const deal_budget& budget, const token_amount& spent, const token_amount& needed);

} // namespace weir

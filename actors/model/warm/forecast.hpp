#pragma once
// What the account has spent on fees, what it will spend, and how long its funds last. Plain logic.
#include "actors/model/warm/funds.hpp"

#include <span>

namespace weir::warm {

/// All fees of the set within `fee_window`, at the current prices. `exists` says that its creation has landed.
token_amount recent_fees_of(const price_list& prices, const set_record& set, bool exists, epoch now);

/// The fees per month of each set if its recent changes go on. Creation, termination and a single burst do not recur.
/// `expiring_versions` is the number of old versions that a retention rule will remove.
std::vector<token_amount> forecast_fees(const price_list& prices, std::span<const set_record> sets,
                                        std::uint64_t expiring_versions, epoch now);

/// The `costs` of `funds.account`, except for gas.
result<account_costs> assess_costs(const records::reader& state, const funds_snapshot& funds);

} // namespace weir::warm

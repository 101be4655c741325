#pragma once
// What the account has spent on fees, what it will spend, and how long its funds last. Plain logic.
#include "actors/model/warm/funds.hpp"
#include "actors/model/warm/workload.hpp"

#include <span>

namespace weir::warm {

/// All fees of the set within `fee_window`, at the current prices. `exists` says that its creation has landed.
token_amount recent_fees_of(const price_list& prices, const set_record& set, bool exists, epoch now);

/// The fees per month of each set if its recent changes go on. Creation, termination and a single burst do not recur,
/// and `bulk` additions only as far as each of the last four weeks had them.
/// `expiring_versions` is the number of old versions that a retention rule will remove.
std::vector<token_amount> forecast_fees(const price_list& prices, std::span<const set_record> sets,
                                        std::uint64_t expiring_versions, epoch now, const bulk_additions& bulk = {});

/// What the forecast counts besides the account and the history of its fees.
struct forecast_inputs {
  waiting_copies waiting{};
  bulk_additions bulk{};
  token_amount coming_deposit{}; ///< the node is about to deposit it by itself
  epoch tokens_since = no_epoch; ///< for `account_record`
};

struct cost_forecast {
  account_costs costs;        ///< except for gas. `runs_out_at` is when new data gets no more copies.
  epoch funds_end = no_epoch; ///< when the free funds no longer cover rent and refills, which is a month later
};

result<cost_forecast> assess_costs(const records::reader& state, const funds_snapshot& funds,
                                   const forecast_inputs& inputs);

} // namespace weir::warm

#pragma once
// What the operations on a data set cost, and the record of those that were paid for. Plain logic, in attoUSDFC.
#include "actors/model/warm/tables.hpp"
#include "messages/types/warm.hpp"

namespace weir::warm {

/// Budgets and the forecast look back this far.
inline constexpr epoch_delta fee_window = 30 * epochs_per_day;

/// The prices at the last reading of the account. None before the first.
result<std::optional<price_list>> recorded_prices(const records::reader& state);
price_list prices_of(const account_record& account);
account_costs costs_with_prices(const price_list& prices);

/// The fees of adding pieces to one set, or of removing them, in as few calls as a provider accepts.
token_amount addition_fees(const price_list& prices, std::uint64_t pieces);
token_amount removal_fees(const price_list& prices, std::uint64_t pieces);
token_amount fees_of(const price_list& prices, const fee_counts& counts);

/// The rent of `size` bytes for one copy, without the price of its set.
token_amount rent_for(const price_list& prices, std::uint64_t size, epoch_delta duration);
bool exceeds_year_of_rent(const price_list& prices, const token_amount& fee, std::uint64_t size);

/// Whether the rent of `saved_size` bytes for `duration` pays for removing `old_pieces` and adding `new_pieces`.
bool does_saved_rent_pay_fees(const price_list& prices, std::uint64_t saved_size, epoch_delta duration,
                              std::uint64_t old_pieces, std::uint64_t new_pieces);

/// Adds paid calls to the set's record, and drops those before `fee_window`. The caller commits the record. The fees of
/// creating and ending a set follow from its dates.
void record_fees(set_record& set, const fee_counts& paid, epoch now);

} // namespace weir::warm

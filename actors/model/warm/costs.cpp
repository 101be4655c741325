#include "actors/model/warm/costs.hpp"

#include "actors/model/warm/copies.hpp"

namespace weir::warm {

namespace {

std::uint64_t calls_for(std::uint64_t pieces, std::uint64_t per_call) {
  return (pieces + per_call - 1) / per_call;
}

} // namespace

result<std::optional<price_list>> recorded_prices(const records::reader& state) {
  WEIR_TRY(const auto account, state.find<account_record>(account_record::key));
  return account && account->value.costs.lockup_epochs != 0 ? std::optional{prices_of(account->value)} : std::nullopt;
}

price_list prices_of(const account_record& account) {
  const auto& costs = account.costs;
  return {account.tib_price, account.set_price,     costs.create_fee, costs.add_fee,           costs.add_fee_per_piece,
          costs.removal_fee, costs.termination_fee, costs.reserve,    costs.reserve_threshold, costs.lockup_epochs};
}

account_costs costs_with_prices(const price_list& prices) {
  account_costs costs;
  costs.create_fee = prices.create_fee;
  costs.add_fee = prices.add_fee;
  costs.add_fee_per_piece = prices.add_fee_per_piece;
  costs.removal_fee = prices.removal_fee;
  costs.termination_fee = prices.termination_fee;
  costs.reserve = prices.reserve;
  costs.reserve_threshold = prices.reserve_threshold;
  costs.lockup_epochs = prices.lockup_epochs;
  return costs;
}

token_amount addition_fees(const price_list& prices, std::uint64_t pieces) {
  return fees_of(prices, {.additions = calls_for(pieces, max_pieces_per_addition), .added_pieces = pieces});
}

token_amount removal_fees(const price_list& prices, std::uint64_t pieces) {
  return fees_of(prices, {.removals = calls_for(pieces, max_pieces_per_removal), .removed_pieces = pieces});
}

token_amount fees_of(const price_list& prices, const fee_counts& counts) {
  return prices.add_fee * token_amount{counts.additions} + prices.add_fee_per_piece * token_amount{counts.added_pieces}
         + prices.removal_fee * token_amount{counts.removals};
}

token_amount rent_for(const price_list& prices, std::uint64_t size, epoch_delta duration) {
  const token_amount epochs{static_cast<std::uint64_t>(std::max<epoch_delta>(duration, 0))};
  return (monthly_rent(prices.per_tib_month, size) * epochs).divided_by(epochs_per_month);
}

bool exceeds_year_of_rent(const price_list& prices, const token_amount& fee, std::uint64_t size) {
  return fee > rent_for(prices, size, 365 * epochs_per_day);
}

bool does_saved_rent_pay_fees(const price_list& prices, std::uint64_t saved_size, epoch_delta duration,
                              std::uint64_t old_pieces, std::uint64_t new_pieces) {
  return rent_for(prices, saved_size, duration) > removal_fees(prices, old_pieces) + addition_fees(prices, new_pieces);
}

void record_fees(set_record& set, const fee_counts& paid, epoch now) {
  std::erase_if(set.fees, [now](const fee_day& day) { return now - day.first >= fee_window; });
  if (set.fees.empty() || now - set.fees.back().first >= epochs_per_day)
    set.fees.push_back({.first = now});
  auto& today = set.fees.back();
  today.hours |= 1U << static_cast<unsigned>(std::max<epoch_delta>(now - today.first, 0) * 24 / epochs_per_day);
  today.counts += paid;
}

} // namespace weir::warm

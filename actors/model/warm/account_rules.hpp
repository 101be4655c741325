#pragma once
// The records of the account and of the warm providers, from what the chain shows. Plain logic.
#include "actors/model/warm/forecast.hpp"
#include "actors/support/committer.hpp"

namespace weir::warm {

/// `warm.problem` is raised this long before the funds run out.
inline constexpr epoch_delta funds_warning = 30 * epochs_per_day;
/// With less time left, the condition is serious.
inline constexpr epoch_delta funds_alarm = 14 * epochs_per_day;

struct account_reading {
  address payer;
  std::string new_tag; ///< used if there is no record. The tag names the node, so it outlasts a change of seed.
  epoch at = no_epoch;
  account seen;
  price_list prices;
  std::string contract_version;
  set_balances balances{};
  epoch_delta proving_period = epochs_per_day;
  bool has_sent = false; ///< a message of the account has ended since the last reading
  forecast_inputs inputs{};
};

/// errc::precondition if the open sets hold pieces that the node has no record of.
result<problem> unknown_pieces_problem(const records::reader& state);

/// The forecast's date, or that of the rent alone if the account has no forecast. no_epoch while it has no costs.
epoch end_of_free_funds(const account_record& account);

/// Reads `account_reading::inputs`. `auto_deposit` is the node's setting. It blocks.
result<forecast_inputs> read_forecast_inputs(const records::reader& state, const account_reading& reading,
                                             bool auto_deposit);

/// The account after this reading, with its costs and its problem.
result<funds_snapshot> assess_account(const records::reader& state, const account_reading& reading);
result<transaction_builder> record_account(const records::reader& state, const account_record& after);

/// The allowance that goes with a deposit. It is finite: the service may charge a month's rent, and lock an amount, of
/// at most the funds after the deposit, besides what it uses now. An allowance that is higher already stays.
allowance allowance_after(const account& before, const token_amount& deposit, const price_list& prices);

/// `ping` is the error of asking the provider, or errc::none. A provider without approval is usable only if `is_named`.
/// `is_unlisted` says that the final state has no URL of it either.
result<transaction_builder> record_provider(const records::reader& state, const provider_info& entry, const error& ping,
                                            epoch now, bool is_named = false, bool is_unlisted = false);

/// The multiaddress of an http or https URL without a path; empty for any other.
std::string multiaddr_of(std::string_view url);

} // namespace weir::warm

#pragma once
// The accounts and rails of Filecoin Pay. Rent is computed from the elapsed epochs when an account is touched.
#include "adapters/devnet/warm/contracts/frame.hpp"

namespace weir::devnet::contracts {

struct account_forecast {
  uint256 funded_until; ///< the largest number while no rent runs
  token_amount available;
};
account_forecast forecast(const pay_account& account, std::uint64_t now);

/// Locks the rent up to now, as far as the funds reach. Reverts if more is locked than the account has.
pay_account& settle_account(frame& f, const eth_address& owner);

/// The id that callers see. As in Filecoin Pay V2 a wide one has 256 bits, of which the last 64 are the rail's number.
uint256 shown_rail_id(const frame& f, std::uint64_t id);
/// The rail that an argument names; one that does not exist for any other word.
std::uint64_t rail_at(const frame& f, const abi_reader& in, std::size_t index);

/// Reverts if the rail does not exist or is finalized.
const payment_rail& active_rail(const frame& f, std::uint64_t id);

// What the service does to its rails.
std::uint64_t create_rail(frame& f, const eth_address& from, const eth_address& to, std::uint64_t set);
void modify_rail_lockup(frame& f, std::uint64_t id, std::uint64_t period, const token_amount& fixed);
void modify_rail_payment(frame& f, std::uint64_t id, const token_amount& rate, const token_amount& one_time);
/// Returns the rail's end epoch.
std::uint64_t terminate_rail(frame& f, std::uint64_t id);

struct settlement {
  token_amount paid, network_fee;
  std::uint64_t settled_until = 0;
};
/// Pays for the proven epochs, or for all without `validate`, and finalizes a rail that is settled to its end.
settlement settle_rail(frame& f, std::uint64_t id, std::uint64_t until, bool validate = true);

} // namespace weir::devnet::contracts

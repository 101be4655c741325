#pragma once
// The storage of the simulated Warm Storage contracts. The rules are those of FilOzone's filecoin-services 1.3.1,
// pdp 3.5.0 and filecoin-pay 1.0.0. Epochs are unsigned, and 0 means "none", as in the contracts.
#include "messages/types/warm.hpp"

#include <map>
#include <memory>

namespace weir::devnet::contracts {

/// The id of Lotus' local networks. A signature made for the devnet is therefore invalid on a real network.
inline constexpr std::uint64_t chain_id = 31'415'926;

/// A value that its copies share until one is changed. One thread only.
template <class T>
class copy_on_write {
public:
  const T& operator*() const { return *value_; }
  const T* operator->() const { return value_.get(); }
  T& edit() {
    if (value_.use_count() > 1)
      value_ = std::make_shared<T>(*value_);
    return *value_;
  }
  bool shares_with(const copy_on_write& other) const { return value_ == other.value_; }

private:
  std::shared_ptr<T> value_ = std::make_shared<T>();
};

/// The row, or a zeroed one, as a Solidity mapping has it.
template <class Map>
const typename Map::mapped_type& row_of(const Map& rows, const typename Map::key_type& key) {
  static const typename Map::mapped_type zeroed{};
  auto found = rows.find(key);
  return found == rows.end() ? zeroed : found->second;
}

using address_pair = std::pair<eth_address, eth_address>;

struct pay_account {
  token_amount funds, lockup, lockup_rate;
  std::uint64_t settled_at = 0; ///< `lockup` includes the rent up to this epoch
};

struct operator_approval {
  bool approved = false;
  token_amount rate_allowance, lockup_allowance, rate_usage, lockup_usage;
  uint256 max_lockup_period;
};

struct earlier_rate {
  token_amount rate;
  std::uint64_t until = 0;
};

/// A payment stream. The service operates and validates every rail.
struct payment_rail {
  eth_address from, to;
  std::uint64_t set = 0;
  token_amount rate, fixed_lockup;
  std::uint64_t lockup_period = 0, settled_until = 0, end = 0;
  std::vector<earlier_rate> earlier_rates; ///< not settled yet, oldest first
};

struct set_piece {
  cid piece;
  std::uint64_t leaves = 0, added_at = 0;
};

struct period_range {
  std::uint64_t first = 0, end = 0;
};

/// What the service and the verifier store about one data set, and its provider's schedule.
struct data_set {
  std::uint64_t provider = 0, rail = 0;
  eth_address payer;
  uint256 client_id;
  warm::metadata metadata;
  token_amount pending_fees, reserve;
  std::uint64_t created_at = 0, end = 0, terminated_at = 0;
  token_amount paid_fees; ///< only reported, like the next two
  std::uint64_t addition_calls = 0, removal_calls = 0;

  copy_on_write<std::map<std::uint64_t, set_piece>> pieces;
  std::vector<std::uint64_t> removals;
  std::uint64_t next_piece = 0, leaves = 0;
  std::uint64_t challenged_pieces = 0, challenged_leaves = 0; ///< `next_piece` and `leaves` when the period began

  std::uint64_t activation = 0, deadline = 0, last_proven = 0;
  bool proven_this_period = false;
  std::vector<period_range> proven;

  std::uint64_t not_before = 0; ///< the provider's next call
  unsigned awaited_periods = 0; ///< the automatic clock is fast until so many more periods have closed

  bool is_proven(std::uint64_t period) const;
};

struct registered_provider {
  eth_address account, payee;
  bool silent = false; ///< it makes none of its periodic calls
};

struct contract_state {
  eth_address owner;
  std::uint64_t proving_period = 0, challenge_window = 0;
  std::string version;
  std::uint8_t upgrades = 0; ///< the view contract's address depends on it
  warm::price_list prices;
  bool serves_views = false; ///< the service also has the methods of the view contract

  std::map<eth_address, token_amount> balances;
  std::map<address_pair, token_amount> token_allowances; ///< by owner and spender
  std::map<eth_address, std::uint64_t> permit_nonces;

  std::map<eth_address, pay_account> accounts;
  std::map<address_pair, operator_approval> approvals; ///< by payer and operator
  std::map<std::uint64_t, payment_rail> rails;
  std::uint64_t next_rail = 1;
  std::uint64_t first_wide_rail = UINT64_MAX; ///< this one and later ones show an id of 256 bits

  std::map<std::uint64_t, registered_provider> providers;
  std::vector<std::uint64_t> approved, endorsed;

  std::map<std::uint64_t, data_set> sets;
  std::map<eth_address, std::vector<std::uint64_t>> sets_of_payer;
  copy_on_write<std::map<std::pair<eth_address, uint256>, uint256>> client_nonces;
  std::uint64_t next_set = 1;

  eth_address view_address() const;
  /// 0 if the account is not registered.
  std::uint64_t provider_id_of(const eth_address& account) const;
};

using shared_state = copy_on_write<contract_state>;

/// Those of Calibration, except for the view contract.
struct contract_addresses {
  eth_address service, endorsements, verifier, pay, registry, token, multicall;
};
const contract_addresses& addresses();

/// What differs between the releases of the service, as far as a client can tell.
struct service_release {
  warm::price_list prices;
  bool serves_views = false;
};
inline constexpr const char* release_names = "1.3.1, 1.4.0, 1.5.0 or 1.6.0";
std::optional<service_release> find_release(std::string_view version);

/// Registers the providers with ids from 1. All but the last are approved, and the first two are endorsed.
/// Sets the version, the prices and the views of a release that `find_release` knows.
void install_release(contract_state& state, std::string_view version);
shared_state deploy(const eth_address& owner, const std::vector<eth_address>& providers, bool mainnet_periods);

/// "warm1" for the id 1.
std::string provider_name(std::uint64_t id);

} // namespace weir::devnet::contracts

#pragma once
// The transactions that a payer of Warm Storage sends itself. Send one as a message to `to.to_filecoin()`, with
// `invoke_contract_method` and `invoke_params(data)`. An amount outside 256 bits is errc::invalid_argument.
#include "messages/types/warm.hpp"
#include "storage/ethereum/account.hpp"

namespace weir::ethereum {

struct contract_call {
  eth_address to;
  bytes data;
};

/// Moves tokens from the payer's wallet to its account in Filecoin Pay, with a permit that is valid until `deadline`
/// (seconds since 1970, by the chain's clock). With `approval`, it also approves the service with those limits.
result<contract_call> deposit_call(const filecoin::secret_key& payer, const warm::contracts& at,
                                   const warm::permit_terms& terms, const token_amount& amount, std::uint64_t deadline,
                                   const std::optional<warm::allowance>& approval = {});

/// Replaces the service's allowance. `rate_used` and `lockup_used` are ignored.
result<contract_call> approval_call(const warm::contracts& at, const warm::allowance& approval);

/// Moves available funds back to the payer's wallet.
result<contract_call> withdrawal_call(const warm::contracts& at, const token_amount& amount);

/// Moves tokens from the payer's wallet to another account.
result<contract_call> transfer_call(const warm::contracts& at, const eth_address& to, const token_amount& amount);

/// Ends a set without its provider. The set is still proven and paid for the lock-up period.
contract_call termination_call(const warm::contracts& at, std::uint64_t set);

/// Pays a rail up to `until`, which must not be in the future. Settling an ended rail to its end frees its locked
/// funds.
contract_call settlement_call(const warm::contracts& at, const uint256& rail, epoch until);

} // namespace weir::ethereum

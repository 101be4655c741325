#pragma once
// How much may leave the account of Warm Storage. Plain logic.
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/warm/funds.hpp"
#include "actors/model/warm/requests.hpp"
#include "storage/ethereum/warm_calls.hpp"

namespace weir::warm {

/// 0.001 FIL, which the wallet requires beyond the amount of any message.
inline constexpr std::uint64_t min_gas_reserve = 1'000'000'000'000'000;

/// The `purpose` of the request's chain message.
std::string purpose_of(const move_funds& q);

/// While rent runs, a day of it stays, because the available funds fall until the message is executed.
result<token_amount> withdrawable(const funds_snapshot& funds, const account& seen,
                                  const std::optional<token_amount>& wanted);

/// Sends tokens from the wallet to `q.recipient`.
result<ethereum::contract_call> transfer_of(const contracts& at, const account& seen, const move_funds& q);

/// The account's FIL without a reserve for the gas of sending it. errc::precondition while the account has a deposit,
/// because withdrawing that needs gas.
result<token_amount> sendable_fil(const account_record& account);

/// Whether the wallet has less FIL than its last message needed, or than any message needs.
bool lacks_gas(const account_record& account);

} // namespace weir::warm

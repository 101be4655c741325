#pragma once
// How much may leave the account of Warm Storage, and what the node moves without a command. Plain logic.
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/warm/funds.hpp"
#include "actors/model/warm/requests.hpp"
#include "storage/ethereum/warm_calls.hpp"

namespace weir::warm {

/// The `purpose` of the request's chain message.
std::string purpose_of(const move_funds& q);

/// While rent runs, a day of it stays, because the available funds fall until the message is executed.
result<token_amount> withdrawable(const funds_snapshot& funds, const account& seen,
                                  const std::optional<token_amount>& wanted);

/// Sends tokens from the wallet to `q.recipient`.
result<ethereum::contract_call> transfer_of(const contracts& at, const account& seen, const move_funds& q);

struct automatic_move {
  std::optional<move_funds> request{};
  epoch not_before = no_epoch; ///< after a failed message, each repetition of which costs gas
};

/// The move that is due by the stored account. None while payments are paused or a message of the account is under way.
/// It blocks.
result<automatic_move> next_automatic_move(const records::reader& state, bool may_deposit);

} // namespace weir::warm

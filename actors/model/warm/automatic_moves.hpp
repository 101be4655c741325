#pragma once
// What the node deposits and withdraws without a command. The depositor, the forecast and the condition all ask here.
// The functions that read the records block.
#include "actors/model/warm/requests.hpp"

namespace weir::warm {

/// Whether the node deposits the tokens that arrive. Besides the setting `auto_deposit`, that needs a budget.
result<bool> deposits_automatically(const records::reader& state, bool auto_deposit);
/// The wallet's tokens without those that were withdrawn.
result<token_amount> arrived_tokens(const records::reader& state, const account_record& account);

struct automatic_move {
  std::optional<move_funds> request{}; ///< none if nothing is to be moved, or it cannot be tried now
  epoch not_before = no_epoch;

  /// The tokens in the wallet that `auto_deposit` asks to deposit.
  token_amount waiting{};
  epoch waiting_since = no_epoch;
  problem obstacle{}; ///< why they are not being deposited
  std::string remedy{};

  /// What the forecast may count as funds.
  token_amount coming_deposit() const { return obstacle.any() ? token_amount{} : waiting; }
};

/// `auto_deposit` is the node's setting.
result<automatic_move> next_automatic_move(const records::reader& state, const account_record& account,
                                           bool auto_deposit);

/// Stores that an automatic move was refused before it became a message, or that it was sent. Other errors are not
/// stored, because the service retries them.
result<transaction_builder> record_move_outcome(const records::reader& state, const status& outcome, epoch now);

} // namespace weir::warm

#pragma once
// Follows each committed chain message until it is final: pushes it, searches for it, and replaces it when it is stuck.
// A message is recorded as lost only when it can no longer land, because its requester then pays again.
#include "actors/filecoin/wallet/outbox.hpp"
#include "actors/filecoin/wallet/wallet_signer.hpp"

#include <map>

namespace weir {

/// Lowers the fee cap and the premium so that the gas of the call costs at most `max_fee`.
chain_call within_max_fee(chain_call call, const token_amount& max_fee);

class message_tracker {
public:
  struct listener {
    std::function<void(const address&)> on_unblocked; ///< a message no longer blocks this sender; called first
    std::function<void()> on_landed;
    std::function<void(const chain_message&)> on_failed; ///< the message failed on chain or is lost
  };
  struct push_outcome {
    bool is_pooled = false;
    std::optional<error> refusal{}; ///< the message is lost for this reason, and no longer open
  };

  message_tracker(service& host, const wallet_chain& chain, wallet_signer& signer, token_amount max_fee,
                  listener notify)
      : host_{host}, chain_{chain}, signer_{signer}, max_fee_{std::move(max_fee)}, notify_{std::move(notify)} {}

  /// Tracks a signed message that the records had at the start.
  void resume(const chain_message& m);
  /// Tracks a message that was just committed, and pushes it. After an error it stays open and is pushed again.
  task<push_outcome> push_new(const chain_message& m);

  /// Whether the address has a message in flight, for which its next one must wait.
  bool is_blocked(const address& sender) const;
  /// Whether initial funds for the address are in flight.
  bool is_funding(const address& recipient) const;
  /// The escrow that messages in flight withdraw. The chain still counts it as available.
  token_amount pending_withdrawals(const address& wallet) const;
  /// Whether a landed message has lost its nonce in a reorganisation. A new message with that nonce would replace it
  /// for good. If so, the landed messages are checked again.
  bool detect_revert(const address& sender, std::uint64_t next_nonce);

  /// Each open message is an item of the service. These functions mark the items and run their passes.
  static bool is_item(const std::string& key) { return key.starts_with(item_prefix); }
  task<nothing> reconcile(const std::string& key);
  void drop_final(epoch finalized);
  void mark_due(epoch finalized);
  void recheck_landed();

private:
  struct pending {
    chain_message message;
    bool known = true;        ///< a chain node may have it
    bool pushing = false;     ///< no other task touches it meanwhile
    bool settled = false;     ///< its nonce is used for good, but the chain node finds no message for it
    epoch used_at = no_epoch; ///< since when its nonce is used, while the message is not found
    epoch final_nonce_read_at = no_epoch;
    bool is_nonce_final = false;
    unsigned idle_ticks = 0;    ///< ticks at which the chain did not have it, or was not asked
    unsigned confirmations = 0; ///< pushes at this fee after which it was in the pool
    bool at_max_fee = false;    ///< it was logged that no replacement fits the limit

    bool landed() const { return message.state == message_state::landed; } ///< a reorganisation may revert it
    bool in_flight() const { return !settled && !landed(); }
    /// Notes that a chain node has the message, so no other message has used its nonce.
    void confirm_known() {
      known = true;
      settled = false;
      used_at = no_epoch;
      is_nonce_final = false;
    }
  };
  static constexpr std::string_view item_prefix = "message ";
  static std::string item_of(const std::string& message_id) { return std::string{item_prefix} + message_id; }

  static bool is_due(pending& m, epoch finalized);
  task<bool> is_nonce_used_for_good(std::string id);
  task<nothing> follow_message(std::string id);
  task<nothing> record_receipt(pending& m, const message_receipt& receipt);
  task<push_outcome> push(pending& m, bool final);
  task<push_outcome> try_push(pending& m, bool final);
  task<push_outcome> after_first_refusal(pending& m, const error& why);
  task<nothing> nonce_used(pending& m, const error& why, bool final);
  task<nothing> replace_if_stuck(pending& m);
  task<nothing> record_revert(pending& m);
  task<nothing> record_loss(std::string id, std::string reason);
  task<nothing> commit_message(const std::string& id, build_transaction build);
  void close_failed(const std::string& id);

  service& host_;
  const wallet_chain& chain_;
  wallet_signer& signer_;
  token_amount max_fee_;
  listener notify_;
  std::map<std::string, pending> open_; ///< by id; not known to have landed for good or failed
};

} // namespace weir

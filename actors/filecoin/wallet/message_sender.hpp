#pragma once
// Turns an order into a signed chain message, commits it, and hands it to the tracker to be pushed.
#include "actors/filecoin/wallet/message_tracker.hpp"

namespace weir {

/// Requests a pass over an address, in which the wallet runs the address's next job.
using schedule_address = std::function<void(const address&)>;

class message_sender {
public:
  message_sender(service& host, const wallet_chain& chain, wallet_signer& signer, message_tracker& tracker,
                 token_amount max_fee)
      : host_{host}, chain_{chain}, signer_{signer}, tracker_{tracker}, max_fee_{std::move(max_fee)} {}

  /// Must run in the pass of the sending address. It fails only if the message can never land. If another program with
  /// the same key takes the nonce, the message is made again, under the next id that a repeated order will look for.
  task<cid> send(message_order what, std::string order_id = {});
  /// Returns the message that an earlier request with the same id produced, or an empty CID. A failed message paid
  /// nothing, so `what.id` advances past it and the next attempt gets a record of its own.
  result<cid> sent_before(message_order& what) const;

private:
  task<filecoin::signed_message> prepare_message(const message_order& what);

  service& host_;
  const wallet_chain& chain_;
  wallet_signer& signer_;
  message_tracker& tracker_;
  token_amount max_fee_;
};

} // namespace weir

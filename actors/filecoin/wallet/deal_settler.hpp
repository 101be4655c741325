#pragma once
// Frees the escrow of deals that were published and never activated. The market does that itself only at the deal's
// turn, up to 30 days after its start; SettleDealPayments does it at once.
#include "actors/filecoin/wallet/message_sender.hpp"

namespace weir {

class deal_settler {
public:
  deal_settler(service& host, const wallet_chain& chain, const message_tracker& tracker, message_sender& sender,
               schedule_address schedule)
      : host_{host}, chain_{chain}, tracker_{tracker}, sender_{sender}, schedule_{std::move(schedule)} {}

  /// Remembers the deal if it has failed and may still lock funds.
  void on_deal(const deal& x);
  /// Schedules the clients that have such deals.
  void on_tick();
  /// Whether `settle` can run now. It needs a head, because a deal that has not started yet cannot be settled.
  bool can_settle(const address& client);
  /// Finds the deals that still lock funds, and sends one message for them. Must run in the pass of the address.
  task<nothing> settle(const address& client);

private:
  struct client_state {
    std::map<deal_id, deal> timed_out; ///< published and never activated; they may still lock funds
    bool is_paused = false;            ///< until the next tick
  };

  void settle_later(const deal& x);

  service& host_;
  const wallet_chain& chain_;
  const message_tracker& tracker_;
  message_sender& sender_;
  schedule_address schedule_;
  std::map<address, client_state> clients_;
};

} // namespace weir

#pragma once
// Answers requests for market escrow. It keeps enough for every deal that the chain has not locked yet, and deposits
// more when the escrow runs low.
#include "actors/filecoin/wallet/deal_settler.hpp"
#include "actors/filecoin/wallet/instance_funder.hpp"
#include "actors/filecoin/wallet/options.hpp"

namespace weir {

class escrow_manager {
public:
  escrow_manager(const wallet_chain& chain, wallet_options options, const message_tracker& tracker,
                 message_sender& sender, deal_reservations& reservations, deal_settler& settler,
                 const instance_funder& funder, low_funds_reporter& low_funds, schedule_address schedule)
      : chain_{chain}, options_{std::move(options)}, tracker_{tracker}, sender_{sender}, reservations_{reservations},
        settler_{settler}, funder_{funder}, low_funds_{low_funds}, schedule_{std::move(schedule)} {}

  /// Queues the request, and ends when the escrow covers it.
  task<nothing> request(const escrow_need& q);

  /// Whether the address has a request that is not waiting for a message.
  bool can_serve(const address& wallet);
  /// Serves the first request. Must run in the pass of the address, when `can_serve` is true.
  task<nothing> serve_next(const address& wallet);
  /// Ends the wait of the address's requests for its message in flight.
  void on_unblocked(const address& wallet) { queues_[wallet].waits = false; }

private:
  struct need {
    escrow_need what;
    task_promise<nothing> answer;
  };
  struct need_queue {
    std::deque<need> needs;
    bool waits = false; ///< the message in flight may provide what the first request lacks
  };

  task<bool> provide_escrow(const escrow_need& n);
  task<nothing> require_account(const address& wallet);

  const wallet_chain& chain_;
  wallet_options options_;
  const message_tracker& tracker_;
  message_sender& sender_;
  deal_reservations& reservations_;
  deal_settler& settler_;
  const instance_funder& funder_;
  low_funds_reporter& low_funds_;
  schedule_address schedule_;
  std::map<address, need_queue> queues_;
};

} // namespace weir

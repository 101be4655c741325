#pragma once
// Queues the payments and withdrawals that callers request, and sends those of an address one at a time.
#include "actors/filecoin/wallet/deal_reservations.hpp"
#include "actors/filecoin/wallet/message_sender.hpp"

#include <deque>

namespace weir {

class payment_queue {
public:
  payment_queue(service& host, const wallet_chain& chain, message_sender& sender, deal_reservations& reservations,
                schedule_address schedule)
      : host_{host}, chain_{chain}, sender_{sender}, reservations_{reservations}, schedule_{std::move(schedule)} {}

  /// Queues the order and returns the CID of its message. An order that repeats an id is paid once. Missing funds are
  /// reported before anything is signed.
  task<cid> pay(message_order what);

  bool has_orders(const address& from) { return !orders_[from].empty(); }
  /// Sends the first order. Must run in the pass of the address, when it has an order and no message in flight.
  task<nothing> serve_next(const address& from);

private:
  struct order {
    message_order what;
    std::string id; ///< as requested; each message that is made for it has a record of its own
    task_promise<cid> answer;
  };

  void expire_order(const std::shared_ptr<order>& o);
  task<cid> send_withdrawal(message_order what, std::string order_id);

  service& host_;
  const wallet_chain& chain_;
  message_sender& sender_;
  deal_reservations& reservations_;
  schedule_address schedule_;
  std::map<address, std::deque<std::shared_ptr<order>>> orders_;
};

} // namespace weir

#pragma once
// Sends the initial funds of new FFS instances from the node's default address, one after the other, as soon as that
// address can pay. See `first_funds`.
#include "actors/filecoin/wallet/address_book.hpp"
#include "actors/filecoin/wallet/low_funds_reporter.hpp"
#include "actors/filecoin/wallet/payment_queue.hpp"

namespace weir {

class instance_funder {
public:
  instance_funder(service& host, const wallet_chain& chain, address_book& addresses, const message_tracker& tracker,
                  payment_queue& payments, low_funds_reporter& low_funds)
      : host_{host}, chain_{chain}, addresses_{addresses}, tracker_{tracker}, payments_{payments},
        low_funds_(low_funds) {}

  /// Takes over an unsigned order that the records had at the start.
  void resume(const chain_message& order) { awaiting_[order.to] = order.id; }
  void on_instance_created(const std::string& id);
  void on_message_failed(const chain_message& m);
  void on_tick();
  /// Starts the next transfer, unless one is being made or the last one failed since the last tick.
  void fund_next();

  /// Whether the initial funds of the address are ordered or in flight.
  bool awaits_funds(const address& of) const { return awaiting_.contains(of) || tracker_.is_funding(of); }
  /// The error for deals that wait for those funds. It is errc::overloaded, so that the caller retries; a job would end
  /// with errc::insufficient_funds.
  error no_funds_yet(const address& of) const;

private:
  void refresh_order(const std::string& id);
  std::optional<chain_message> next_to_fund();
  task<nothing> send_first_funds();

  service& host_;
  const wallet_chain& chain_;
  address_book& addresses_;
  const message_tracker& tracker_;
  payment_queue& payments_;
  low_funds_reporter& low_funds_;
  std::map<address, std::string> awaiting_; ///< the id of the unsigned order for each recipient
  bool is_sending_ = false;                 ///< a message to one of them is being made
  bool is_paused_ = false;                  ///< until the next tick, because the last transfer failed
  std::string last_error_;
};

} // namespace weir

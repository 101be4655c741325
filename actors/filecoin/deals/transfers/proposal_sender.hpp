#pragma once
// Takes market deals from a committed intent to the provider's answer, for the transfer queue. If a proposal may have
// arrived, the provider is asked for it by its UUID, and the same bytes are sent again only if it does not know them.
#include "actors/filecoin/deals/transfers/transfer_queue.hpp"
#include "actors/support/service/service.hpp"

#include <deque>
#include <set>

namespace weir {

class proposal_sender {
public:
  proposal_sender(service& owner, transfer_queue_parts parts, deal_policy policy)
      : owner_{owner}, parts_{std::move(parts)}, policy_{std::move(policy)} {}

  /// Does nothing if the deal is being delivered already.
  void begin(const deal& intent, bool may_have_arrived);
  /// Starts the attempts that may run. None runs before the first head of the chain, so call it with each tick.
  void start_attempts();

private:
  struct delivery;
  struct delivery_outcome;

  task<nothing> deliver(delivery x);
  task<bool> attempt_delivery(delivery& x);
  task<delivery_outcome> propose(delivery& x);
  task<bool> is_link_down() const;
  result<std::optional<delivery_outcome>> reason_not_to_send(const delivery& x) const;
  result<delivery_outcome> after_signing_error(const delivery& x, const error& e) const;
  task<delivery_outcome> after_silence(delivery& x) const;
  result<proposal_parcel> parcel_of(const deal& x, const bytes& signature) const;
  provider_endpoint endpoint_of(const address& id) const;
  task<nothing> acquire_slot();

  service& owner_;
  transfer_queue_parts parts_;
  deal_policy policy_;
  std::set<deal_uuid> deliveries_;
  std::deque<task_promise<nothing>> awaiting_slot_;
  std::size_t used_slots_ = 0;
  bool is_starting_attempts_ = false;
};

} // namespace weir

#pragma once
// The one queue for the node's link. It gives market deals and warm uploads their turns, and proposes the deals.
// See docs/internals/transfers.md.
//
// in:  the requests of actors/model/transfers/requests.hpp, deal events, the counts of the transfer meter
// out: proposals through the carrier, deal.proposed, deal.rejected, deal.failed; the link's rate and backlog
// Survives a restart: the measured rate, in a local table. The running transfers are read from the deals, and the
// waiting ones are requested again.
#include "actors/model/deals/plan.hpp"
#include "actors/model/transfers/requests.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/pieces/transfer_meter.hpp"
#include "messages/actors/chain.hpp"

namespace weir {

class service;

struct transfer_queue_parts {
  chain_actor chain;
  deal_carrier_actor carrier;
  std::function<std::string(const cid&)> piece_url; ///< empty if providers cannot reach this node
  std::shared_ptr<piece_shelf> shelf;
  std::shared_ptr<transfer_meter> meter;
};

std::shared_ptr<service> make_transfer_queue(transfer_queue_parts parts, deal_policy policy);

} // namespace weir

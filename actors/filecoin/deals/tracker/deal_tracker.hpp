#pragma once
// Follows our deals on the chain and commits what became of them.
//
// in:  heads (chain_watcher), deal.proposed and other ends of deals (log watch)
// out: chain requests, the provider's status as a hint; deal.published,
//      deal.activated, deal.active (at finality), deal.slashed, deal.expired,
//      deal.failed, deal.reverted
// A deal with an id is requested from the chain when an event of the market names it, a reorganisation happened or
// finality decides about it; otherwise every five minutes, or once a day if it is active. Never more than a few at a
// time. A deal without an id whose time could not be read gets `fate_unknown` (deal.unresolved) and is not replaced.
// Survives a restart: the deals, and how far the market's events were read.
#include "actors/model/deals/plan.hpp"
#include "actors/model/deals/requests.hpp"

namespace weir {

class service;

struct tracker_parts {
  chain_actor chain;
  deal_carrier_actor carrier;
};

std::shared_ptr<service> make_deal_tracker(tracker_parts parts, deal_policy policy);

} // namespace weir

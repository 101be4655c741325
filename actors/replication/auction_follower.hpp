#pragma once
// Hands the CARs of replications to an auctioneer, follows its jobs, and adopts each resulting deal once the chain
// confirms it. The deal tracker follows those deals from then on.
//
// in:  events of replications; ticks; reconcile_item with the id of a replication
// out: auction_job, deals; replication.progress
// Survives a restart: the jobs. One whose id was not recorded yet is submitted again.

#include "actors/deals/maker/plan.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/chain.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "messages/actors/replication.hpp"

namespace weir {

reconciler_actor spawn_auction_follower(caf::actor_system& system, domain d, chain_actor chain, deal_policy policy,
                                        std::shared_ptr<const dataset_backends> backends);

} // namespace weir

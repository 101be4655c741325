#pragma once
// Hands the CARs of replications to an auctioneer, follows its jobs, and adopts each resulting deal once the chain
// confirms it. The deal tracker follows those deals from then on.
//
// in:  events of replications; ticks; reconcile_key with the id of a replication
// out: auction_job, deals; replication.progress
// Survives a restart: the jobs. Each is committed before it is submitted, so one without an id may or may not run at
// the auctioneer, whose API has no idempotency key. If this node hosts the CAR, the job is submitted again with a new
// token, which locks the first one out. If another server does, it waits until the operator resumes the replication.

#include "actors/model/deals/plan.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/chain.hpp"
#include "messages/actors/dataset_backends.hpp"

namespace weir::service_ids {
inline constexpr service_id auctions{"auctions", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::datasets {

/// Lets the jobs whose outcome is unknown be submitted again.
status resume_auctions(const records::reader& state, const std::string& replication_id, transaction_builder& t);

/// `piece_url` is empty while providers cannot reach this node.
std::shared_ptr<service> make_auction_follower(chain_actor chain, deal_policy policy,
                                               std::shared_ptr<const dataset_backends> backends,
                                               std::function<std::string(const cid&)> piece_url);

} // namespace weir::datasets

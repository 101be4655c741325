#pragma once
// The services of Warm Storage. On a node that has never used it they ask nothing of the chain.
// See docs/internals/warm-storage.md.
#include "actors/model/deals/plan.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/replication.hpp"

#include <memory>

namespace weir::service_ids {
inline constexpr service_id warm_uploads{"warm_uploads", actor_placement::leader_only};
inline constexpr service_id warm_sets{"warm_sets", actor_placement::leader_only};
inline constexpr service_id warm_retention{"warm_retention", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir {
class piece_shelf;
class service;
} // namespace weir

namespace weir::warm {

struct service_handles {
  chain_actor chain;
};

/// Owns the account, the budgets and the records of warm providers. It plans copies for the deal maker, and raises
/// `warm.problem`.
std::shared_ptr<service> make_account_service(service_handles handles, selection_limits limits);

/// Has the pieces of intended copies uploaded or pulled, and sends their permissions, one batch at a time for each set.
std::shared_ptr<service> make_upload_service(service_handles handles, std::shared_ptr<piece_shelf> shelf,
                                             deal_policy policy);

/// Follows the data sets on chain, moves their deals, removes the pieces of deals that have ended, and ends empty sets.
std::shared_ptr<service> make_set_service(service_handles handles, deal_policy policy);

/// Ends the deals of the copies that are not needed.
std::shared_ptr<service> make_retention_service(std::shared_ptr<piece_shelf> shelf, car_supplier_actor supplier);

/// The item of the set service that finds sets of this node which have no record.
inline constexpr const char* discovery_item = "discovery";

} // namespace weir::warm

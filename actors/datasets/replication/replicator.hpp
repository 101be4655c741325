#pragma once
// Keeps the deal terms of each CAR in step with its replication, and counts the progress. The deal maker does the rest.
//
// in:  events of replications, data sets and deals; reconcile_key, which for a single deal waits for the outcome
// out: inspect_car; contents and their terms; replication.progress
// Survives a restart: everything is in the records. A CAR file that was being read is read again.

#include "actors/model/deals/plan.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "messages/actors/replication.hpp"

namespace weir::service_ids {
inline constexpr service_id replicator{"replicator", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::datasets {

std::shared_ptr<service> make_replicator(car_supplier_actor supplier, deal_policy policy,
                                         std::shared_ptr<const dataset_backends> backends);

} // namespace weir::datasets

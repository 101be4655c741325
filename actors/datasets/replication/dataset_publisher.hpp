#pragma once
// Exports the CARs of data sets to `out_dir` and S3, and publishes their indexes: at `ipfs_api`, and for a public data
// set as a public root and under an IPNS name.
//
// in:  events of data sets; reconcile_key with the id of a data set
// out: exported_car, dataset_publication, public roots, IPNS records; dataset.published
// Survives a restart: what was recorded. The step that was running is repeated, which does no harm.

#include "actors/ipfs/routing/routing_parts.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "messages/actors/replication.hpp"

namespace weir::service_ids {
inline constexpr service_id dataset_publisher{"dataset_publisher", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::datasets {

std::shared_ptr<service> make_dataset_publisher(std::shared_ptr<piece_shelf> shelf, car_supplier_actor supplier,
                                                routing::record_signer sign,
                                                std::shared_ptr<const dataset_backends> backends);

} // namespace weir::datasets

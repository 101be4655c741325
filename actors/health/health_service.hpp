#pragma once
// Keeps the totals of the summary, and makes the one list of conditions. `weir status`, `weir doctor`, the metrics, the
// heartbeat and the alerts are views of that list. The service commits nothing that it depends on, so it answers while
// nothing can be written, and without a majority. It sends the heartbeat itself, which therefore stops if it is stuck.
//
// in:  every transaction; refused uploads; the records, the seed and a test write, on the pool; a timer
// out: the heartbeat; alerts; a log line for each change; a ping to each service
// Survives a restart: the history of the conditions, the running time, unsent alerts and the arrivals, in local tables.
#include "actors/collections/upload_outcomes.hpp"
#include "actors/health/support/options.hpp"
#include "actors/model/ffs/options.hpp"
#include "actors/support/service/service.hpp"

namespace weir {
class piece_shelf;
}

namespace weir::health {

std::shared_ptr<service> make_health_service(health_parts parts, health_options options, const ffs::ffs_options& ffs,
                                             std::weak_ptr<piece_shelf> shelf);

} // namespace weir::health

#pragma once
// GET /swarm/watch: the peers and their traffic counters, once a second while they change.
#include "node/operations/core/operation.hpp"

namespace weir::api {

operations swarm_watch_operations();

} // namespace weir::api

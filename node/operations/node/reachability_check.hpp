#pragma once
// The check of `weir doctor` that says whether peers can reach the node.
#include "actors/ipfs/swarm/requests.hpp"
#include "node/operations/node/setup_checks.hpp"

namespace weir::api {

/// For a node that has a swarm.
setup_check check_reachability(const ipfs::swarm_view& swarm, const node_options& options);

} // namespace weir::api

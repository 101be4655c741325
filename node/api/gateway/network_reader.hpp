#pragma once
// Reads the DAGs that the node does not keep, for --gateway-fetch. HTTP thread only.
//
// A block comes from a cache in memory, from the store if it is public, or else from the IPFS network. A private block
// of the store is never read, and no fetched block is stored.
#include "adapters/gateway/backend.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api {

/// Sets `open_network_reader`.
void add_network_reader(gateway::backend& backend, services& node);

} // namespace weir::api

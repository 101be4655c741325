#pragma once
// What a scrape shows of the IPFS network. The values belong to other threads, so they are read before the scrape.
#include "messages/actors/routing.hpp"
#include "node/operations/core/context.hpp"
#include "node/operations/ipfs/swarm_figures.hpp"

namespace weir::api {

struct network_metrics {
  swarm_figures swarm;
  std::vector<routing::dht_figures> dhts{}; ///< none without a DHT
};

/// What cannot be read in time is left at zero.
task<network_metrics> read_network_metrics(context c);

} // namespace weir::api

// The libp2p host: its identity, its connections, and the peers that it keeps connected.
#include "actors/ipfs/swarm/requests.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api::swarm_ops {

operations table() {
  return {
      define<ipfs::get_swarm_request>("swarm.id", "GET /swarm", allow::admin,
                                      "Show the peer id, the addresses, the reachability and the traffic."),
      define<ipfs::list_swarm_peers_request>("swarm.peers", "GET /swarm/peers", allow::admin,
                                             "List the connected peers."),
      define<ipfs::connect_peer_request>("swarm.connect", "POST /swarm/peers", allow::admin, "Connect to a peer.")
          .local(),
      define<ipfs::disconnect_peer_request>("swarm.disconnect", "DELETE /swarm/peers/{id}", allow::admin,
                                            "Close the connections to a peer.")
          .local(),
      define<ipfs::list_peering_request>("peering.list", "GET /peering", allow::admin,
                                         "List the peers that are kept connected."),
      define<ipfs::add_peering_request>("peering.add", "POST /peering", allow::admin,
                                        "Keep a peer connected, also after a restart.")
          .local(),
      define<ipfs::remove_peering_request>("peering.remove", "DELETE /peering/{id}", allow::admin,
                                           "Stop keeping a peer connected. Its connection stays open.")
          .local(),
      define<ipfs::start_peering_request>("peering.start", "POST /peering/start", allow::admin,
                                          "Resume dialing the peers of the peering list.")
          .local(),
      define<ipfs::stop_peering_request>("peering.stop", "POST /peering/stop", allow::admin,
                                         "Stop dialing the peers of the peering list, and keep the list.")
          .local(),
  };
}

} // namespace weir::api::swarm_ops

#pragma once
// This node as a libp2p peer. The compatibility APIs must name a peer id even without --swarm.
#include "node/operations/core/context.hpp"

namespace weir::api {

struct own_peer {
  std::string id;
  bytes public_key;                   ///< in libp2p's protobuf encoding
  std::vector<std::string> addresses; ///< each ends in /p2p/ID; none without --swarm

  /// Without a host, the first call reads or creates the identity file, on the pool. A later host has the same id.
  static task<own_peer> load(const context& c);
  /// The addresses without /p2p/ID.
  std::vector<std::string> listen_addresses() const;
};

} // namespace weir::api

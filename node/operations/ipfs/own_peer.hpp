#pragma once
// This node as a libp2p peer. The compatibility APIs must name a peer id even without --swarm.
#include "node/operations/core/services.hpp"

namespace weir::api {

struct own_peer {
  std::string id;
  bytes public_key;                   ///< in libp2p's protobuf encoding
  std::vector<std::string> addresses; ///< each ends in /p2p/ID; none without --swarm

  /// Without a host, reads the identity file, and creates it the first time. A later host has the same id.
  static result<own_peer> of(const services& node);
  /// The addresses without /p2p/ID.
  std::vector<std::string> listen_addresses() const;
};

} // namespace weir::api

#pragma once
// The views of the swarm operations, which the live stream shares.
#include "node/operations/core/operation.hpp"

namespace weir::api {

struct swarm_view {
  bool enabled = false;
  std::string id, share;
  std::vector<std::string> addresses;
  std::uint64_t peers = 0, blocks_sent = 0, bytes_sent = 0, blocks_received = 0, bytes_received = 0;

  static swarm_view of(const services& node);
  void describe(schema::builder& f);
};

struct swarm_peer_view {
  std::string id, address, direction, security, agent;
  std::vector<std::string> protocols;
  std::uint64_t streams = 0, bytes_sent = 0, bytes_received = 0;
  bool allowed = false;

  /// The connected peers. Empty without a swarm.
  static std::vector<swarm_peer_view> list(const services& node);
  void describe(schema::builder& f);
};

} // namespace weir::api

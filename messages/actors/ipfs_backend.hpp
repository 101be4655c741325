#pragma once
// Where the IPFS connector keeps pins: the node's own store, or a Kubo daemon.
// The methods block, and several threads may call them at once.
#include "messages/actors/cluster_components.hpp"

namespace weir::cluster {

struct repo_usage {
  std::uint64_t used_bytes = 0, free_bytes = 0;
};

class ipfs_backend {
public:
  virtual ~ipfs_backend() = default;

  /// `peers` are the addresses of the other members' IPFS nodes.
  virtual result<replica_size> pin(const fetch_replica& request, const std::vector<std::string>& peers) = 0;
  /// Succeeds if there is no such pin.
  virtual status unpin(const owner_id& owner, const cid& root) = 0;
  /// errc::not_found if the pin or one of its blocks is missing.
  virtual status check(const replicated_object& object) = 0;
  /// As `check`, and reads and hashes every block. errc::corrupt if one is damaged.
  virtual status verify(const replicated_object& object, const read_observer& on_read) = 0;
  virtual result<text_list> pins(const list_ipfs_pins& request) = 0;

  virtual result<ipfs_identity> identity() = 0;
  /// Peers that cannot be reached are skipped.
  virtual status connect(const std::vector<std::string>& peers) = 0;
  virtual result<text_list> swarm_peers() = 0;
  /// `path` is "Parent/Child". errc::not_found.
  virtual result<std::string> config_key(const std::string& path) = 0;
  virtual result<repo_usage> usage() = 0;

  /// Ends the running calls and all later ones, because the node is stopping.
  virtual void stop() {}
};

} // namespace weir::cluster

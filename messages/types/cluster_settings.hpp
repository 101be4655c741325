#pragma once
// What the operator of a cluster member can set. node/config/settings.cpp has the flags and their help.
#include <cstdint>
#include <map>
#include <string>

namespace weir::cluster {

struct cluster_settings {
  bool create = false;   ///< --cluster: this data folder becomes the first member
  std::string join;      ///< an invitation token, which is a secret
  std::string join_file; ///< a file with one
  std::string member_name;
  std::map<std::string, std::string> tags; ///< such as region and rack
  std::uint64_t election_timeout_ms = 300;

  std::uint64_t replication = 3;
  std::uint64_t ack_replicas = 2; ///< members that must have an upload's bytes before it is acknowledged
  std::uint64_t failure_grace_s = 600;
  std::uint64_t repair_rate = 100; ///< objects per second that repair and rebalancing may reassign
  std::uint64_t disk_limit = 0;    ///< bytes that this member may store; 0: the size of the disk
  std::uint64_t metric_interval_ms = 1000;
  std::uint64_t scrub_interval_s = 7 * 86'400; ///< from the end of one scrub to the next; 0: no scrubs
  std::uint64_t scrub_rate = 32 << 20;         ///< bytes per second that a scrub reads; 0: no limit

  std::string ipfs_api;    ///< URL of the Kubo daemon that holds this member's pins; empty: the node's own store
  std::string cluster_api; ///< listen address of ipfs-cluster's REST API; empty: off
  std::string ipfs_proxy;  ///< listen address of ipfs-cluster's IPFS proxy; empty: off
};

} // namespace weir::cluster

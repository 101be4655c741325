#pragma once
// The replication actors of one member, and what they share. Any thread may use it.
#include "actors/model/replicas/replicas.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/shared_locked.hpp"
#include "messages/actors/ipfs_backend.hpp"

#include <array>
#include <map>

namespace weir {
class block_ledger;
class pin_set;
} // namespace weir

namespace weir::cluster {

namespace metrics {
inline constexpr const char* ping = "ping";
inline constexpr const char* free_space = "freespace";
inline constexpr const char* repo_size = "reposize";
inline constexpr const char* tags = "tags";
inline constexpr const char* bandwidth = "bandwidth";
inline constexpr const char* queue = "pinqueue";
inline constexpr const char* ipfs = "ipfs";         ///< the IPFS node's addresses, separated by spaces
inline constexpr const char* revision = "revision"; ///< the last one that the member has applied
inline constexpr const char* lag = "lag"; ///< this member's revision minus that one when it arrived; may be negative
/// Of the leader: the newest head up to which it has followed the deals.
inline constexpr const char* followed = "followed";
/// See `member_abilities::text`.
inline constexpr const char* abilities = "abilities";
/// The same text with the sources, from the service `datasets` to its own monitor. It is not sent.
inline constexpr const char* sources = "sources";
inline constexpr const char* head = "head"; ///< the height of the newest head of the chain that the member has seen
inline constexpr std::array informed{free_space, repo_size, tags, bandwidth, queue, ipfs};
} // namespace metrics

/// Peer methods of the pin tracker. The body is an object id; `recover` takes an empty one for all objects.
inline constexpr const char* sync_method = "PinTracker.Sync";
inline constexpr const char* recover_method = "PinTracker.Recover";
/// Reads and hashes the copy.
inline constexpr const char* verify_method = "PinTracker.Verify";
/// Verifies all copies, and answers with a summary. It has no body. errc::corrupt if one is damaged.
inline constexpr const char* scrub_method = "PinTracker.Scrub";

/// What this member's peer monitor knows about a member.
struct member_report {
  bool responsive = false;
  double phi = 0;
  std::chrono::milliseconds silent{0};
  unix_ms received;
  std::vector<named_value> metrics;
  bool is_absent_joiner = false; ///< it does not respond and has never completed a start, so it has no vote

  std::uint64_t number(std::string_view name, std::uint64_t otherwise = 0) const;
};
using member_reports = std::map<member_id, member_report>;

/// The result of `read_roster`, and what it was made from.
struct cached_roster {
  std::vector<candidate> members;
  revision at;
  std::shared_ptr<const member_reports> reports;
};

/// The replicated objects of one revision, counted by state and by member.
struct object_census {
  std::map<std::string, std::uint64_t> states{{"replicated", 0}, {"replicating", 0}, {"degraded", 0}, {"failed", 0}};
  std::uint64_t lost = 0; ///< the failed objects that a member once had
  std::map<member_id, std::uint64_t> copies, mastered;
  revision at;
  std::chrono::steady_clock::time_point taken;
  std::chrono::steady_clock::duration cost{};
};

/// What only the node's runtime knows. The functions must not block for long.
struct node_probes {
  std::function<repo_usage()> usage;
  std::function<std::uint64_t()> bytes_transferred;
  std::function<std::vector<std::string>()> swarm_peers;
  std::function<void(const std::string&)> connect;
  std::map<std::string, std::string> settings;
};

struct components {
  pin_tracker_actor tracker;
  peer_monitor_actor monitor;
  pin_allocator_actor allocator;
  ipfs_connector_actor connector;
  std::array<informer_actor, metrics::informed.size()> informers;

  node_probes probes;
  shared_locked<pin_set> pins;
  std::shared_ptr<ipfs_backend> own_store;
  std::shared_ptr<ipfs_backend> kubo; ///< null without --cluster-ipfs
  std::atomic<std::uint64_t> queue_length{0};
  std::atomic<std::shared_ptr<const cached_roster>> roster;
  std::atomic<std::shared_ptr<const object_census>> census;
  std::atomic<bool> counting{false}; ///< a new census is being taken

  ipfs_backend& ipfs() const { return kubo ? *kubo : *own_store; }

  std::shared_ptr<const member_reports> reports() const {
    const std::lock_guard lock{mutex_};
    return reports_;
  }
  void publish(member_reports reports) {
    auto next = std::make_shared<const member_reports>(std::move(reports));
    const std::lock_guard lock{mutex_};
    reports_ = std::move(next);
  }

private:
  mutable std::mutex mutex_;
  std::shared_ptr<const member_reports> reports_ = std::make_shared<member_reports>();
};

inline components& components_of(const cluster_context& cluster) {
  return *cluster.replication->parts;
}

} // namespace weir::cluster

#pragma once
// The components of a cluster member besides Consensus (consensus.hpp). The comments give each method's name in
// ipfs-cluster. Every component but the API gets the handles of the others when it is spawned (SetClient), and stops on
// an exit message (Shutdown).
#include "messages/actors/consensus.hpp"
#include "messages/actors/replicas.hpp"

namespace weir {
struct tree;
}

namespace weir::cluster {

/// Gives the API the handles of the actors that serve its requests.
struct set_client {
  std::shared_ptr<const tree> actors;
};

struct ipfs_identity {
  std::string id;
  std::vector<std::string> addresses; ///< multiaddrs that end in /p2p/ID
};

/// A text or a list of texts from the IPFS node.
struct text_list {
  std::vector<std::string> items;
};
struct byte_count {
  std::uint64_t bytes = 0;
};
/// At most `limit` pinned CIDs of one mode.
struct list_ipfs_pins {
  bool recursive = true;
  std::size_t limit = 1000;
};

/// A measurement of one member.
struct metric {
  std::string name;
  member_id peer;
  std::string value;
  unix_ms received;
  bool valid = true; ///< the failure detector trusts the member

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("name", s.name);
    v("value", s.value);
  }
};
struct metric_list {
  std::vector<metric> items;
};

/// The state of a copy on one member.
struct pin_info {
  object_id object;
  member_id member;
  std::string state; ///< held, failed, releasing, fetching, queued, or remote if the member is not allocated
  weir::problem problem;
  std::uint32_t attempts = 0;
  unix_ms changed;
};
struct pin_info_list {
  std::vector<pin_info> items;
};
/// Names one object for a method of the pin tracker.
struct tracked {
  object_id id;
};
struct tracked_list {
  std::vector<object_id> ids;
};
/// At most `limit` objects whose ids have the prefix, in the order of their ids.
struct list_statuses {
  std::string prefix;
  object_id after;
  std::size_t limit = 250;
};

/// A member as the allocator sees it.
struct candidate {
  cluster::member member;
  bool responsive = false;
  bool failed = false;
  revision first_seen;
  std::uint64_t free_bytes = UINT64_MAX; ///< the maximum until the member has reported
  std::uint64_t queue_length = 0;
  std::uint64_t bytes_per_second = 0;
};
struct allocation_request {
  object_id id;
  std::vector<candidate> current, candidates, priority;
};

} // namespace weir::cluster

CAF_BEGIN_TYPE_ID_BLOCK(weir_components, WEIR_TYPE_IDS(31))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::ipfs_identity))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::text_list))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::byte_count))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::list_ipfs_pins))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::metric))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::metric_list))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::pin_info))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::pin_info_list))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::tracked))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::tracked_list))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::list_statuses))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::allocation_request))
WEIR_OWN_MESSAGE(weir_components, (weir::cluster::set_client))
CAF_ADD_ATOM(weir_components, weir::atom, identify, "identify")
CAF_ADD_ATOM(weir_components, weir::atom, dial, "dial")
CAF_ADD_ATOM(weir_components, weir::atom, swarm, "swarm")
CAF_ADD_ATOM(weir_components, weir::atom, config_key, "configkey")
CAF_ADD_ATOM(weir_components, weir::atom, free_space, "freespace")
CAF_ADD_ATOM(weir_components, weir::atom, repo_size, "reposize")
CAF_ADD_ATOM(weir_components, weir::atom, track, "track")
CAF_ADD_ATOM(weir_components, weir::atom, untrack, "untrack")
CAF_ADD_ATOM(weir_components, weir::atom, sync_pins, "syncpins")
CAF_ADD_ATOM(weir_components, weir::atom, recover, "recover")
CAF_ADD_ATOM(weir_components, weir::atom, log_metric, "logmetric")
CAF_ADD_ATOM(weir_components, weir::atom, broadcast, "broadcast")
CAF_ADD_ATOM(weir_components, weir::atom, alerts, "alerts")
CAF_END_TYPE_ID_BLOCK(weir_components)

namespace weir::cluster {

/// The HTTP listeners answer 503 until SetClient. Shutdown ends the open streams. A node that is alone has one too.
using api_actor = caf::typed_actor<caf::replies_to<set_client>::with<nothing>,   // SetClient
                                   caf::replies_to<atom::close>::with<nothing>>; // Shutdown

/// Pin, Unpin and PinLsCid are the three methods of a holder. FreeSpace and RepoSize cover the node's own store and its
/// Kubo daemon together.
using ipfs_connector_actor =
    replica_holder_actor::extend<caf::replies_to<atom::identify>::with<ipfs_identity>,            // ID
                                 caf::replies_to<list_ipfs_pins>::with<text_list>,                // PinLs
                                 caf::replies_to<atom::dial>::with<nothing>,                      // ConnectSwarms
                                 caf::replies_to<atom::swarm>::with<text_list>,                   // SwarmPeers
                                 caf::replies_to<atom::config_key, std::string>::with<text_list>, // ConfigKey
                                 caf::replies_to<atom::free_space>::with<byte_count>,             // FreeSpace
                                 caf::replies_to<atom::repo_size>::with<byte_count>>;             // RepoSize

using peered_actor = caf::typed_actor<caf::reacts_to<atom::create, member_id>,  // AddPeer
                                      caf::reacts_to<atom::remove, member_id>>; // RmPeer

/// Track takes the objects that were allocated to this member, and Untrack those that were allocated to others or
/// removed. Sync reads and hashes the copy, and fails unless it is intact. SyncAll and RecoverAll answer when they have
/// begun, because their results need not fit in memory. Those arrive as the events replica.failed and replica.stored.
using pin_tracker_actor =
    copy_waiter_actor::extend<caf::replies_to<atom::track, tracked_list>::with<nothing>,   // Track
                              caf::replies_to<atom::untrack, tracked_list>::with<nothing>, // Untrack
                              caf::replies_to<list_statuses>::with<pin_info_list>,         // StatusAll
                              caf::replies_to<atom::status, tracked>::with<pin_info>,      // Status
                              caf::replies_to<atom::sync_pins>::with<nothing>,             // SyncAll
                              caf::replies_to<atom::sync_pins, tracked>::with<pin_info>,   // Sync
                              caf::replies_to<atom::recover>::with<nothing>,               // RecoverAll
                              caf::replies_to<atom::recover, tracked>::with<pin_info>>;    // Recover

using informer_actor = caf::typed_actor<caf::replies_to<atom::identify>::with<std::string>, // Name
                                        caf::replies_to<atom::get>::with<metric>>;          // GetMetric

/// Allocate returns member ids, the best first.
using pin_allocator_actor = caf::typed_actor<caf::replies_to<allocation_request>::with<text_list>>;

/// LogMetric keeps a metric for the next heartbeat, and PublishMetric sends it to all members at once.
/// LatestMetrics returns all metrics for an empty name. An alert is the last ping of a member that fell silent.
using peer_monitor_actor =
    peered_actor::extend<caf::reacts_to<atom::log_metric, metric>,                    // LogMetric
                         caf::reacts_to<atom::broadcast, metric>,                     // PublishMetric
                         caf::replies_to<atom::list, std::string>::with<metric_list>, // LatestMetrics
                         caf::replies_to<atom::alerts>::with<metric_list>>;           // Alerts

} // namespace weir::cluster

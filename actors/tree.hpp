#pragma once
// The whole domain as one tree of actors: the node opens what is below
// (records, blocks, keys) and beside it (chain, carrier, fetcher), and gets
// the handles of what stands above it (APIs, listeners). Handles stay valid
// when an actor is started anew.
//
// This header has only the handles; tree_setup.hpp starts the tree.
//
// Ending it: `stop(tree)`, then await the DOWN of `tree.supervisor`; every
// actor has ended then, children before what they use. `store` and `hub` are
// the node's and outlive the tree.
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/block_writes.hpp"
#include "messages/actors/buckets.hpp"
#include "messages/actors/collections.hpp"
#include "messages/actors/content.hpp"
#include "messages/actors/datasets.hpp"
#include "messages/actors/deals.hpp"
#include "messages/actors/fetch.hpp"
#include "messages/actors/ffs.hpp"
#include "messages/actors/ffs_layers.hpp"
#include "messages/actors/pieces.hpp"
#include "messages/actors/replication.hpp"
#include "messages/actors/store.hpp"
#include "messages/actors/webhooks.hpp"

#include <caf/actor.hpp>

namespace weir {

class piece_shelf;

struct started_actor {
  std::string name;
  actor_placement placement;
};

/// One handle for each row of actors/tree_table.hpp. It is null if this node does not run the actor.
struct tree {
  caf::actor supervisor;
  std::shared_ptr<domain_clock> clock; ///< newest epoch, for reading
  std::shared_ptr<std::atomic<bool>> stopping;
  std::vector<started_actor> started;  ///< in start order
  std::shared_ptr<blocking_pool> pool; ///< stop it after the supervisor has ended
  std::shared_ptr<service_directory> directory;
  std::shared_ptr<archive_context> archive;
  std::shared_ptr<held_releases> held;
  std::shared_ptr<uplink> link;
  std::shared_ptr<job_progress_board> job_progress;
  std::weak_ptr<piece_shelf> shelf; ///< expires with the actors

#define WEIR_ACTOR(name, interface, ...) interface name;
#define WEIR_ACTOR_PER_SCHEDULER(name, interface, ...) std::vector<interface> name;
#include "actors/tree_table.hpp"
};

/// The placement of each actor, for the operations that it owns.
namespace placement_of {
#define WEIR_ACTOR(name, interface, placement, ...) inline constexpr auto name = actor_placement::placement;
#define WEIR_ACTOR_PER_SCHEDULER(name, interface, placement, ...) WEIR_ACTOR(name, interface, placement)
#include "actors/tree_table.hpp"
} // namespace placement_of

/// Ordered shutdown begins; long work leaves at its next slice.
void stop(const tree& t);

/// Registers every message type of the domain with CAF; call before the system is made.
void add_domain_types(caf::actor_system_config& config);

} // namespace weir

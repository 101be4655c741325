#pragma once
// Names a service and says where it runs in a cluster. Each domain declares its own ids in the namespace
// `service_ids`, and actors/service_table.hpp says how the services are made.
#include <cstdint>
#include <string_view>

namespace weir {

/// Where an actor runs in a cluster. A single node runs all three kinds.
enum class actor_placement : std::uint8_t {
  every_node,
  leader_only,
  leased, ///< on the node that holds the lease for the work
};

struct service_id {
  std::string_view name;
  actor_placement placement = actor_placement::every_node;
};

} // namespace weir

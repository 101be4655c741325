#include "actors/cluster/replication/component_actors.hpp"
#include "actors/model/replicas/allocation.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir::cluster {

pin_allocator_actor spawn_pin_allocator(caf::actor_system& system) {
  return system.spawn([]() -> pin_allocator_actor::behavior_type {
    return {[](const allocation_request& request) { return text_list{allocate(request)}; }};
  });
}

} // namespace weir::cluster

#pragma once
// What is left of an instance when its jobs have ended and the layers have let
// go: contents, records, pins, what the journal says of it, and as the last its
// own record. An actor for each deletion.
//
// in:  start, once; the DOWN of who asked
// out: the answer, when nothing is left
// Survives a restart: nothing. The instance's record says that it is being
//      deleted; `manager` begins anew with what is left.
#include "actors/ffs/instances/eraser.hpp"
#include "messages/actors/store.hpp"
#include "messages/types/ffs.hpp"

namespace weir::ffs {

using deleter_actor = caf::typed_actor<caf::replies_to<atom::start>::with<nothing>>;

/// Nobody asks it for longer: of the largest instance. It ends by itself.
inline constexpr std::chrono::minutes deletion_time{48 * 60};

/// `keeper` is null where the node has no pins of instances.
deleter_actor spawn_deleter(caf::actor_system& system, domain d, eraser_actor eraser, keeper_actor keeper,
                            instance_id of);

} // namespace weir::ffs

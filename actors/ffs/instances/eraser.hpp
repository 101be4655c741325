#pragma once
// Who deletes an instance erases it from the past too: the journal keeps what
// was written, and `?at=` would show it.
//
// in:  (remove, id of the instance), when of its records only its own is left
// out: the answer, when nothing on the disk says anything of it any more
// Survives a restart: nothing; a deletion that was cut off is asked for again,
//      and erases again.
//
// One file of the journal at a time; commits go on meanwhile.
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"

#include <caf/typed_actor.hpp>

#include <string>

namespace weir::ffs {

eraser_actor spawn_eraser(caf::actor_system& system, domain d);

/// Says something of the instance: its configs, jobs and logs, tokens, and contents by name.
bool speaks_of(const mutation& m, const instance_id& id);
bool speaks_of(const event& e, const instance_id& id);

} // namespace weir::ffs

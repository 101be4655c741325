#pragma once
// Puts a fetched content into the collection that its request named (`pending_entry`).
//
// in:  fetch.done, fetch.failed, fetch.removed
// out: entry.stored
// Survives a restart: the `pending_entry` records, which it reads at its start.
#include "actors/support/subscription.hpp"
#include "messages/actors/collections.hpp"

namespace weir {

using entry_linker_actor = caf::typed_actor<follows_log>;

entry_linker_actor spawn_entry_linker(caf::actor_system& system, const domain& d);

} // namespace weir

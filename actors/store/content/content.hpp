#pragma once
// Contents: takes uploads in, and carries out what their owners ask for.
//
// in:  uploads (each goes on to an actor of its own), changes of name and
//      copies, offload, restore, remove
// out: content.stored, content.changed, content.offloaded, content.removed
// Survives a restart: contents are records. What an unfinished upload wrote is
// taken back when the actor starts. The bytes of removed and offloaded
// contents are dropped by the dropper, which finds them in the records.
#include "actors/model/checks/options.hpp"
#include "actors/model/contents/clock_reading.hpp"
#include "actors/model/contents/options.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"
#include "actors/support/types.hpp"
#include "messages/actors/content.hpp"

namespace weir {

/// `can_fetch` is false in a node without a network.
content_actor spawn_content(caf::actor_system& system, domain d, std::shared_ptr<block_ledger> ledger, bool can_fetch,
                            content_options options = {});

} // namespace weir

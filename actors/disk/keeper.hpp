#pragma once
// Keeps the block store in order: pins, garbage, the check, figures.
//
// in:  pins of owners, and what the operator asks for (API)
// out: answers; blocks that nobody needs are removed; contents that a check
//      with repair finds incomplete are restored
// Garbage are loose blocks that neither a content, nor an upload, nor a pin
// holds, and the dead part of the store's own packs: a content whose pieces
// are here has its blocks in these, which go when no content and no running
// deal needs them (dropper). Long work is done beside the actor.
// Survives a restart: pins (pins.hpp).
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/holdings/pins.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"

namespace weir {

keeper_actor spawn_keeper(caf::actor_system& system, domain d, std::shared_ptr<block_ledger> ledger, pin_copy pins);

} // namespace weir

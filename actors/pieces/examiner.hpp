#pragma once
// Reads the file of a piece through: are its bytes still the piece?
//
// in:  questions of the restorer
// out: yes or no. A damaged file is written anew out of the contents in it
//      where that is enough: what lies between them is known. store.damaged;
//      providers that found the damage before us are no longer left alone.
//      What nobody else has is errc::corrupt; the contents in it that are whole
//      leave it (salvage.hpp), content.requeued
// Minutes for a large piece, one after the other. Survives a restart: nothing;
// the shelf remembers what was found until then.
#include "actors/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"

namespace weir {

using examiner_actor = caf::typed_actor<caf::replies_to<atom::start, cid>::with<bool>>;

examiner_actor spawn_examiner(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf);

} // namespace weir

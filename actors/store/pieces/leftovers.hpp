#pragma once
// Sends contents back into their buckets before their piece gets more market deals, if that saves money:
// - all contents of a sparse piece whose deals are due for renewal;
// - the contents that need more copies than the others, if the whole piece would get further deals for them.
//
// The deal maker asks before each plan, and so again after a restart. The contents reference their blocks first, and
// then move with `piece_move`.
#include "actors/model/pieces/options.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"

namespace weir {

/// in: a piece, and whether it may be repacked instead of being renewed. out: whether contents have left it.
using leaver_actor = caf::typed_actor<caf::replies_to<atom::start, cid, bool>::with<bool>>;

leaver_actor spawn_leaver(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                          piece_options options, selection_limits limits);

} // namespace weir

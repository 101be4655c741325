#pragma once
// Moves a CAR of a replication that has no deals yet into a larger piece, which is the same bytes and more zeros.
//
// One transaction records the new piece and moves the CAR with `piece_move`. A crash before it leaves only a
// file without a record. A data set's index keeps naming the old piece, from which the new CID can be computed.

#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"

namespace weir::datasets {

/// in: a piece, the id of its content and the new padded size. out: whether the CAR has moved.
using car_padder_actor = caf::typed_actor<caf::replies_to<atom::start, cid, std::string, std::uint64_t>::with<bool>>;

car_padder_actor spawn_car_padder(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf);

} // namespace weir::datasets

#pragma once
// Serves this member's blocks, piece files and block index to the other members.
//
// in:  the peer calls of member_reads.hpp
// Survives a restart: nothing.
#include "actors/model/cluster/context.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"

namespace weir::cluster {

peer_handler spawn_data_server(caf::actor_system& system, const domain& d, const std::shared_ptr<piece_shelf>& shelf);

} // namespace weir::cluster

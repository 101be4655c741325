#pragma once
// Fetch, check and release this member's copies of contents and pieces for the pin tracker. A copy of a content is its
// rows in the block ledger, and a copy of a piece is its file.
//
// in:  fetch_replica, check_replica, release_replica
// Survives a restart: finished copies. An unfinished one starts again.
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"
#include "messages/actors/replicas.hpp"

namespace weir::cluster {

replica_holder_actor spawn_content_holder(caf::actor_system& system, const domain& d,
                                          const std::shared_ptr<block_ledger>& ledger);

replica_holder_actor spawn_piece_holder(caf::actor_system& system, const domain& d,
                                        const std::shared_ptr<piece_shelf>& shelf);

} // namespace weir::cluster

#pragma once
// Keeps the replicated objects of contents and pieces in step with their records. Each member registers what it has
// and nobody replicates yet, and copies the block index of every piece, so that it can read offloaded blocks from
// providers. The leader runs a second registrar, which stops the replication that is no longer needed.
//
// in:  events of contents, pieces, replicas and members (log watch)
// out: replication.changed, replication.stopped; releases blocks that pieces have taken over
// Survives a restart: nothing. It compares all records at its start.
#include "actors/pieces/files/shelf.hpp"
#include "actors/support/subscription.hpp"

namespace weir::cluster {

using registrar_actor = caf::typed_actor<follows_log>;

enum class registrar_role : std::uint8_t { member, leader };

registrar_actor spawn_replica_registrar(caf::actor_system& system, const domain& d,
                                        const std::shared_ptr<piece_shelf>& shelf, registrar_role role);

} // namespace weir::cluster

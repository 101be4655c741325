#pragma once
// The services that keep the replicated objects of contents and pieces in step with their records. Each member
// registers what it has and is not replicated yet. The leader runs a second registrar, which stops the replication that
// is no longer needed.
//
// in:  events of contents, pieces, replicas and members (log watch)
// out: allocation.changed, allocation.removed; releases blocks that pieces have taken over
// Survives a restart: nothing. They compare the objects with the pieces and the ledger once the member has caught up.
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id member_registrar{"member_registrar"};
inline constexpr service_id leader_registrar{"leader_registrar", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::cluster {

enum class registrar_role : std::uint8_t { member, leader };

std::shared_ptr<service> make_replica_registrar(std::shared_ptr<piece_shelf> shelf, registrar_role role);
std::shared_ptr<service> make_leader_registrar();

} // namespace weir::cluster

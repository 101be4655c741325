#pragma once
// Raises an alert when data becomes at risk, and withdraws it when the cause has ended.
//
// in:  events of deals, pieces, contents, failed reads and the warm account; due epochs; the chain view
// out: piece_risk records with risk.raised and risk.cleared; the same events for a head that is over a day old;
//      requests to the CAR supplier, to learn whether the source of a CAR without any other copy still gives it
// Survives a restart: the records. An old head is reported again, after the grace period.
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/replication.hpp"

namespace weir::service_ids {
inline constexpr service_id risks{"risks", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::risks {

/// Needs `outside_world::chain`. `supplier` may be null.
std::shared_ptr<service> make_risk_service(car_supplier_actor supplier);

} // namespace weir::risks

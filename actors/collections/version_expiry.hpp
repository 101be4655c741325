#pragma once
// The service that prunes each collection when one of its rules is due. It runs on the leader.
//
// in:  the events of collections and entries; ticks and the events of copies, which held versions wait for
// out: `prune_request` to the collections service, at most once an hour for a collection unless its rules change or
//      versions are held back
// Survives a restart: nothing. It prunes every collection that has rules when it starts.
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id version_expiry{"version_expiry", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::collections {

std::shared_ptr<service> make_version_expiry_service();

} // namespace weir::collections

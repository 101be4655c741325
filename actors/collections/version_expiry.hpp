#pragma once
// The service that prunes each collection when one of its rules is due. It runs on the leader.
//
// in:  the events of collections and entries
// out: `prune_request` to the collections service, at most once an hour for a collection unless its rules change
// Survives a restart: nothing. It prunes every collection that has rules when it starts.
#include "actors/support/service/service.hpp"

namespace weir::collections {

std::shared_ptr<service> make_version_expiry_service();

} // namespace weir::collections

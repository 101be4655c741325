#pragma once
// LEGACY: the kinds of an owner's data whose services have no `remove_owned` yet.
#include "actors/support/service/service.hpp"
#include "messages/actors/store.hpp"

namespace weir::accounts {

/// Removes the owner's pins, jobs, fetches, pin objects, collections, replications and data sets.
task<nothing> remove_owned_records(service& deleter, keeper_actor keeper, owner_id owner);

} // namespace weir::accounts

#pragma once
// Removes the data of users who are marked for deletion, one user at a time.
//
// in:  user.changed
// out: content.removed, bucket.collected, user.deleted
// Survives a restart: the mark is in the user's record, and the actor continues with what is left.
#include "actors/support/subscription.hpp"
#include "messages/actors/store.hpp"

namespace weir::accounts {

using user_deleter_actor = caf::typed_actor<follows_log, caf::reacts_to<atom::wake>>;

/// `keeper` is null on a node that has no pins.
user_deleter_actor spawn_user_deleter(caf::actor_system& system, domain d, keeper_actor keeper);

} // namespace weir::accounts

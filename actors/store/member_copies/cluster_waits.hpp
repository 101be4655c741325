#pragma once
// Lets an actor wait until this member has caught up, or until other members have copied a content.
#include "actors/support/domain.hpp"

namespace weir::cluster {

/// Runs `then` when this member's records are current, so that a missing record means something. It runs at once on a
/// node that is alone.
void when_caught_up(caf::scheduled_actor* self, const domain& d, const std::function<void()>& then);

/// Calls `done` when --ack-replicas members have a content that was just stored; at once on a node that is alone.
void await_acknowledgement(caf::scheduled_actor* self, const domain& d, const content_id& id, const commit_done& done);
/// The same with one wait for each batch. `done` gets an outcome for each id, in their order.
void await_acknowledgements(caf::scheduled_actor* self, const domain& d, std::vector<content_id> ids,
                            std::function<void(const std::vector<status>&)> done);

} // namespace weir::cluster

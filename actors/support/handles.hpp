#pragma once
// The interfaces of the actors that only other actors of the tree talk to. They are apart from the actors' own headers,
// so that a file can hold a handle without depending on the actor.
#include "actors/support/subscription.hpp"
#include "messages/actors/content.hpp"

namespace weir {

using alert_log_actor = caf::typed_actor<follows_log>;
using transfer_monitor_actor = caf::typed_actor<follows_log, caf::reacts_to<tick>>;

namespace ffs {

using eraser_actor = caf::typed_actor<caf::replies_to<atom::remove, std::string>::with<nothing>>;
using history_actor = caf::typed_actor<caf::reacts_to<tick>, caf::reacts_to<atom::wake>>;
using job_alarm_actor = caf::typed_actor<caf::reacts_to<tick>>;

} // namespace ffs

} // namespace weir

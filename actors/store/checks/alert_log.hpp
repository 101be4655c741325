#pragma once
// Logs a warning for each event that an operator has to act on: lost or endangered data, a
// copy with a lasting defect, a failed FFS job. It follows the journal, so it
// does not matter which actor committed the event. Keeps no state.
#include "actors/support/handles.hpp"
#include "actors/support/subscription.hpp"

namespace weir {

alert_log_actor spawn_alert_log(caf::actor_system& system, domain d);

} // namespace weir

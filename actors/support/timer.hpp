#pragma once
// Waiting inside the process, for back-off only: an answer that comes later.
// (Ages and schedules of the domain are due epochs in records, woken by the
// ticker.) On the actor clock, so tests replace it. Nothing survives a restart.
#include "messages/actors/caf.hpp"

#include <chrono>
#include <functional>

namespace weir {

struct wait_for {
  std::chrono::milliseconds time{0};
};

} // namespace weir

CAF_BEGIN_TYPE_ID_BLOCK(weir_support, WEIR_TYPE_IDS(9))
WEIR_OWN_MESSAGE(weir_support, (weir::wait_for))
CAF_END_TYPE_ID_BLOCK(weir_support)

namespace weir {

using timer_actor =
    caf::typed_actor<caf::replies_to<wait_for>::with<nothing>, caf::reacts_to<atom::wake, std::uint64_t>>;

timer_actor spawn_timer(caf::actor_system& system);

/// Runs `what` in the actor's own turn after the time; never when the node stops before.
void run_after(caf::scheduled_actor* self, const timer_actor& timer, std::chrono::milliseconds time,
               std::function<void()> what);

} // namespace weir

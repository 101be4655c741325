#pragma once
// One wake-up time of an actor. Setting a later time than the pending one has no effect, so timers do not pile up.
#include "actors/support/domain.hpp"

#include <algorithm>
#include <optional>

namespace weir::routing {

class due_timer {
public:
  /// Runs `what` in the actor's turn after `delay`, unless an earlier time is set before that.
  void set(caf::scheduled_actor* self, const domain& d, std::chrono::milliseconds delay, std::function<void()> what) {
    delay = std::clamp<std::chrono::milliseconds>(delay, {}, std::chrono::hours{24});
    const auto due = d.world.wall().value + delay.count();
    if (due_ && *due_ <= due)
      return;
    due_ = due;
    run_after(self, d.commits.timer, delay, [this, due, what = std::move(what)] {
      if (due_ != due)
        return;
      due_.reset();
      what();
    });
  }

private:
  std::optional<std::int64_t> due_;
};

} // namespace weir::routing

#pragma once
// Tells an actor when work on another thread stops making progress, and when it continues. While the work is stalled
// no timer runs: its next progress wakes the actor.
#include "actors/support/timer.hpp"

#include <memory>

namespace weir {

class stall_detector {
public:
  /// `on_change` runs in turns of `self`, and never after the detector has been destroyed. It gets true once when a
  /// whole `timeout` has passed without progress, which is at most twice that long after the last progress. It gets
  /// false at once when stalled work continues, and after each `timeout` with progress. It may destroy the detector.
  stall_detector(caf::scheduled_actor* self, const timer_actor& timer, std::chrono::milliseconds timeout,
                 std::function<void(bool stalled)> on_change);
  stall_detector(const stall_detector&) = delete;
  stall_detector& operator=(const stall_detector&) = delete;
  ~stall_detector();

  /// Returns the function with which the work reports progress. Any thread may call it, often and at any time.
  std::function<void()> reporter() const;

private:
  struct progress_flag;
  struct state;
  std::shared_ptr<state> state_;
};

} // namespace weir

#include "actors/support/service/stall_detector.hpp"

#include "actors/support/service/ask.hpp"

#include <atomic>
#include <mutex>

namespace weir {

/// The part that the working thread sees.
struct stall_detector::progress_flag {
  void raise() {
    if (!raised.exchange(true))
      wake();
  }
  void wake() {
    const std::lock_guard lock{mutex};
    if (const auto waiting = std::exchange(wakeup, std::nullopt))
      waiting->send();
  }

  std::atomic<bool> raised = false;
  std::mutex mutex;
  std::optional<actor_wakeup> wakeup; ///< set while the work is stalled
};

struct stall_detector::state {
  /// Returns the function that ends an interval, unless the detector is gone by then.
  static std::function<void()> next_check(const std::shared_ptr<state>& of) {
    return [weak = std::weak_ptr{of}] {
      if (const auto alive = weak.lock())
        check(alive);
    };
  }

  static void check(const std::shared_ptr<state>& s) {
    bool stalled = false;
    {
      const std::lock_guard lock{s->flag->mutex};
      stalled = !s->flag->raised.exchange(false);
      if (stalled)
        s->flag->wakeup.emplace(s->self, next_check(s));
    }
    if (!stalled)
      run_after(s->self, s->timer, s->timeout, next_check(s));
    s->on_change(stalled);
  }

  caf::scheduled_actor* self;
  timer_actor timer;
  std::chrono::milliseconds timeout;
  std::function<void(bool)> on_change;
  std::shared_ptr<progress_flag> flag = std::make_shared<progress_flag>();
};

stall_detector::stall_detector(caf::scheduled_actor* self, const timer_actor& timer, std::chrono::milliseconds timeout,
                               std::function<void(bool stalled)> on_change)
    : state_{std::make_shared<state>(state{self, timer, timeout, std::move(on_change)})} {
  run_after(self, timer, timeout, state::next_check(state_));
}

/// The wake-up lets the actor drop its handler.
stall_detector::~stall_detector() {
  state_->flag->wake();
}

std::function<void()> stall_detector::reporter() const {
  return [flag = state_->flag] { flag->raise(); };
}

} // namespace weir

#include "tests/sim/network/task_queue.hpp"

#include <utility>

namespace weir::sim {

bool task_queue::post(loop::task what) {
  if (is_closed_)
    return false;
  posted_.push_back(std::move(what));
  if (posted_.size() == 1)
    wake(this);
  return true;
}

task_queue::timer_id task_queue::post_at(wakeup time, loop::task what) {
  const timer_id id{time.due, ++timers_started_};
  if (!is_closed_)
    timers_.emplace(id, pending_timer{time, std::move(what)});
  wake(this);
  return id;
}

void task_queue::run_until(const bool& is_done) {
  while (!is_done) {
    if (!timers_.empty() && timers_.begin()->first.first <= now() && !are_timers_held()) {
      timers_.extract(timers_.begin()).mapped().what();
    } else if (!posted_.empty()) {
      const auto what = std::move(posted_.front());
      posted_.pop_front();
      what();
    } else {
      wakeup next;
      for (auto timer = timers_.begin(); timer != timers_.end() && next.exact == never; ++timer)
        next.merge(timer->second.time);
      wait_on(this, next);
    }
  }
}

void task_queue::close() {
  is_closed_ = true;
  for (const auto& what : std::exchange(posted_, {}))
    what();
  std::exchange(timers_, {}).clear(); // a task's captures may cancel timers
}

} // namespace weir::sim

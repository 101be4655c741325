#pragma once
// The tasks and timers of one simulated event loop.
#include "adapters/loop/uv_loop.hpp"
#include "tests/sim/system/threads.hpp"

#include <deque>
#include <map>

namespace weir::sim {

class task_queue : public std::enable_shared_from_this<task_queue> {
public:
  using timer_id = std::pair<duration, std::uint64_t>;

  /// False if the queue is closed.
  bool post(loop::task what);
  timer_id post_at(wakeup time, loop::task what);
  void cancel(const timer_id& id) { timers_.erase(id); }
  bool is_pending(const timer_id& id) const { return timers_.contains(id); }
  std::size_t size() const { return posted_.size(); }

  /// Runs the tasks on the calling thread. Only a task may make `is_done` true.
  void run_until(const bool& is_done);
  /// Runs the tasks that were posted, and drops the timers and all later tasks.
  void close();

private:
  struct pending_timer {
    wakeup time;
    loop::task what;
  };

  std::deque<loop::task> posted_;
  std::map<timer_id, pending_timer> timers_;
  std::uint64_t timers_started_ = 0;
  bool is_closed_ = false;
};

std::shared_ptr<task_queue> queue_of(const loop::uv_loop& owner);

} // namespace weir::sim

#pragma once
// Blocking work whose result several callers share. One run is under way at a time, and no caller waits long for it,
// so a disk that hangs does not take the answers with it. HTTP thread only.
#include "actors/support/service/task.hpp"
#include "adapters/loop/uv_loop.hpp"

#include <chrono>
#include <functional>
#include <vector>

namespace weir::api {

class shared_reading : public std::enable_shared_from_this<shared_reading> {
public:
  using clock = std::chrono::steady_clock;
  static constexpr std::chrono::seconds max_wait{3};
  static constexpr std::chrono::minutes max_duration{5};

  /// `start` begins one run, and keeps its result.
  shared_reading(loop::uv_loop& loop, std::function<task<nothing>()> start) : start_{std::move(start)}, timer_{loop} {}

  /// Calls `done` after a run that began after this call, or after `max_wait`. It does so at once if the last run ended
  /// less than `max_age` ago. A slow run counts as new for 50 times its duration.
  void refresh(clock::duration max_age, std::function<void()> done);
  /// Whether the present run has taken more than `max_duration`.
  bool is_stuck() const { return is_running_ && clock::now() - started_ > max_duration; }

private:
  void run();
  void finish();
  void release_all();

  std::function<task<nothing>()> start_;
  loop::timer timer_;
  std::vector<std::function<void()>> of_this_run_, of_next_run_;
  clock::time_point started_, ended_;
  clock::duration last_duration_{};
  bool is_running_ = false, has_run_ = false;
};

} // namespace weir::api

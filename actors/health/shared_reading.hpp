#pragma once
// Blocking work whose result several callers share. One run is under way at a time, and no caller waits long for it,
// so a disk that hangs does not take the answers with it.
#include "actors/support/service/service.hpp"

#include <array>
#include <chrono>
#include <functional>
#include <vector>

namespace weir::health {

class shared_reading {
public:
  using clock = std::chrono::steady_clock;
  static constexpr std::chrono::seconds max_wait{3};
  static constexpr std::chrono::minutes max_duration{5};

  /// `start` begins one run, and keeps its result. `owner` outlives this object, and runs it.
  shared_reading(service& owner, std::function<task<nothing>()> start) : owner_{owner}, start_{std::move(start)} {}

  /// Ends after a run that began after this call, or after `max_wait`. It does so at once if the last run ended less
  /// than `max_age` ago. After three slow runs in a row, the last counts as new for 50 times the shortest. A single one
  /// may only have met a busy moment.
  task<nothing> refresh(clock::duration max_age);
  /// The next `refresh` does not count the last run as new.
  void mark_outdated() { is_outdated_ = true; }
  /// Whether the present run has taken more than `max_duration`.
  bool is_stuck() const { return is_running_ && now() - started_ > max_duration; }

private:
  clock::time_point now() const;
  void start_timeout();
  void run();
  void finish();

  service& owner_;
  std::function<task<nothing>()> start_;
  std::vector<task_promise<nothing>> of_this_run_, of_next_run_;
  clock::time_point started_, ended_;
  std::array<clock::duration, 3> last_durations_{};
  std::uint64_t finished_runs_ = 0;
  bool is_running_ = false, has_timeout_ = false, is_outdated_ = false;
};

} // namespace weir::health

#include "actors/health/shared_reading.hpp"

#include <caf/scheduled_actor.hpp>

#include <algorithm>

namespace weir::health {

shared_reading::clock::time_point shared_reading::now() const {
  return owner_.self()->clock().now();
}

task<nothing> shared_reading::refresh(clock::duration max_age) {
  constexpr std::chrono::milliseconds slow{50};
  constexpr std::chrono::seconds max_reuse{60};
  constexpr int reuse_factor = 50;
  if (const auto shortest = std::ranges::min(last_durations_); shortest > slow)
    max_age = std::max(max_age, std::min<clock::duration>(reuse_factor * shortest, max_reuse));
  if ((!is_outdated_ && finished_runs_ > 0 && now() - ended_ < max_age) || (is_running_ && now() - started_ > max_wait))
    return nothing{};
  auto done = of_next_run_.emplace_back().get_task();
  start_timeout();
  if (!is_running_)
    run();
  return done;
}

void shared_reading::start_timeout() {
  if (std::exchange(has_timeout_, true))
    return;
  owner_.delay(max_wait).then([this, finished = finished_runs_](const result<nothing>&) {
    if (finished != finished_runs_)
      return;
    has_timeout_ = false;
    auto waiting = std::exchange(of_this_run_, {});
    std::ranges::move(std::exchange(of_next_run_, {}), std::back_inserter(waiting));
    for (const auto& done : waiting)
      done(nothing{});
  });
}

void shared_reading::run() {
  is_running_ = true;
  is_outdated_ = false;
  started_ = now();
  of_this_run_ = std::exchange(of_next_run_, {});
  start_().then([this](const result<nothing>&) { finish(); });
}

void shared_reading::finish() {
  is_running_ = has_timeout_ = false;
  ++finished_runs_;
  ended_ = now();
  last_durations_.at(finished_runs_ % last_durations_.size()) = ended_ - started_;
  const auto waiting = std::exchange(of_this_run_, {});
  if (!of_next_run_.empty()) {
    start_timeout();
    run();
  }
  for (const auto& done : waiting)
    done(nothing{});
}

} // namespace weir::health

#include "actors/support/actor_health.hpp"

#include "messages/support/log.hpp"

#include <algorithm>

namespace weir {

actor_health::summary actor_health::summarize() const {
  const auto oldest = wall_().value - failure_lifetime.count();
  const std::lock_guard lock{mutex_};
  const auto recent = std::ranges::count_if(failures_, [oldest](const auto& f) { return f.second.value > oldest; });
  return {incarnations_ > 0, queued_, static_cast<std::uint64_t>(recent), last_error_, last_error_time_};
}

void actor_health::on_exit() {
  if (--incarnations_ == 0)
    queued_ = 0;
}

void actor_health::report(std::string_view what, const status& outcome) {
  if (!outcome)
    log_error(what, outcome.error());
  const std::lock_guard lock{mutex_};
  if (const auto earlier = failures_.find(what); earlier != failures_.end())
    failures_.erase(earlier);
  if (outcome || outcome.error().code == errc::shutting_down)
    return;
  if (failures_.size() == max_failures)
    failures_.erase(std::ranges::min_element(failures_, {}, [](const auto& f) { return f.second.value; }));
  failures_.emplace(what, last_error_time_);
}

void actor_health::log_error(std::string_view what, const error& e) {
  constexpr std::chrono::milliseconds repeat_interval = std::chrono::minutes{1};
  if (e.code == errc::shutting_down)
    return;
  const auto text = std::string{what} + ": " + to_string(e);
  const auto now = wall_();
  {
    const std::lock_guard lock{mutex_};
    last_error_time_ = now;
    if (std::exchange(last_error_, text) == text && now.value - logged_time_.value < repeat_interval.count())
      return;
    logged_time_ = now;
  }
  spdlog::warn("{}: {}", name_, text);
}

} // namespace weir

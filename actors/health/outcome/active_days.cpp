#include "actors/health/outcome/active_days.hpp"

#include "actors/health/support/calendar_time.hpp"

#include <algorithm>
#include <utility>

namespace weir::health {

std::int64_t day_number(unix_ms time) {
  return time.value / ms_per_day;
}

std::vector<std::int64_t> active_days::advance(std::int64_t elapsed_ms, unix_ms now) {
  constexpr std::size_t max_days = 8;
  std::vector<std::int64_t> counted;
  for (auto from = std::max<std::int64_t>(now.value - elapsed_ms, 0); from < now.value;) {
    const auto number = day_number(unix_ms{from});
    const auto until = std::min(now.value, (number + 1) * ms_per_day);
    if (std::ranges::count(days_, number, &day::number) == 0) {
      if (days_.size() == max_days)
        days_.erase(days_.begin());
      days_.push_back({number});
    }
    auto& running_ms = std::ranges::find(days_, number, &day::number)->running_ms;
    const auto before = std::exchange(running_ms, running_ms + until - from);
    if (before < min_running_ms && running_ms >= min_running_ms)
      counted.push_back(number);
    from = until;
  }
  counted_ += counted.size();
  return counted;
}

} // namespace weir::health

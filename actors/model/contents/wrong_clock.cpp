#include "actors/model/contents/wrong_clock.hpp"

#include <algorithm>
#include <vector>

namespace weir {

unix_ms first_future_time(const clock_reading& now) {
  return unix_ms{std::max(now.time, now.head.value_or(now.time)).value + clock_reading::tolerance_ms};
}

bool was_clock_ahead(std::span<const unix_ms> times, const clock_reading& now) {
  constexpr std::int64_t day_ms = epochs_per_day * epoch_seconds * 1000;
  const unix_ms start_of_2020{1'577'836'800'000}; // a clock that has lost its setting is before this
  std::vector<unix_ms> future;
  std::ranges::copy_if(times, std::back_inserter(future), [&now](unix_ms t) { return t > first_future_time(now); });
  if (future.empty() || now.awaits_chain() || now.time < start_of_2020)
    return false;
  if (now.head)
    return true;
  const auto [first, last] = std::ranges::minmax(future);
  return first.value - now.time.value > day_ms && (future.size() < times.size() || last.value - first.value <= day_ms);
}

} // namespace weir

#pragma once
#include "actors/model/queue/daily_time.hpp"
#include "messages/types/queue.hpp"

#include <optional>

namespace weir::queue {

/// The first time of day after `since`, or the end of an interval that begins at `from`. Nothing without a schedule.
inline std::optional<unix_ms> next_scheduled_time(const job_settings& settings, unix_ms from, unix_ms since) {
  if (const auto minutes = parse_time_of_day(settings.at))
    return next_time_of_day(*minutes, since);
  if (settings.every == 0)
    return std::nullopt;
  return unix_ms{from.value + static_cast<std::int64_t>(settings.every) * 1000};
}

} // namespace weir::queue

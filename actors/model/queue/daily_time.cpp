#include "actors/model/queue/daily_time.hpp"

#include "messages/types/text.hpp"

#include <ctime>

namespace weir::queue {

std::optional<int> parse_time_of_day(std::string_view text) {
  const auto parts = split_views(text, ':');
  if (parts.size() != 2 || parts[0].size() > 2 || parts[1].size() != 2 || !is_decimal(parts[0])
      || !is_decimal(parts[1]))
    return std::nullopt;
  const int hours = std::stoi(std::string{parts[0]}), minutes = std::stoi(std::string{parts[1]});
  return hours < 24 && minutes < 60 ? std::optional{hours * 60 + minutes} : std::nullopt;
}

unix_ms next_time_of_day(int minutes, unix_ms after) {
  const std::time_t seconds = after.value / 1000;
  std::tm today{};
  ::tzset(); // a laptop changes its time zone while the node runs
  ::localtime_r(&seconds, &today);
  for (int days = 0;; ++days) {
    auto wanted = today;
    wanted.tm_mday += days;
    wanted.tm_hour = minutes / 60;
    wanted.tm_min = minutes % 60;
    wanted.tm_sec = 0;
    wanted.tm_isdst = -1;
    if (const std::int64_t time = std::mktime(&wanted); time > seconds || days == 2)
      return unix_ms{time * 1000};
  }
}

} // namespace weir::queue

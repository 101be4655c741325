#include "node/cli/local_dates.hpp"

#include "messages/types/text.hpp"
#include "messages/types/times.hpp"
#include "node/operations/resolve/name_syntax.hpp"
#include "node/support/wall_clock.hpp"

#include <algorithm>
#include <ctime>

namespace weir::cli {

namespace local_dates {

/// The midnight that comes `days_later` days after the start of `day`, which is a result of `day_of_name_time`.
std::tm midnight_of(const std::string& day, int days_later) {
  std::tm parts{};
  if (day == "yesterday") {
    const std::time_t now = devnet_clock()().value / 1000;
    ::localtime_r(&now, &parts);
    --parts.tm_mday;
  } else {
    const std::time_t date = parse_utc(day, "%Y-%m-%d").value_or(0);
    ::gmtime_r(&date, &parts);
  }
  parts.tm_mday += days_later;
  parts.tm_hour = parts.tm_min = parts.tm_sec = 0;
  parts.tm_isdst = -1;
  return parts;
}

} // namespace local_dates

result<std::int64_t> parse_local_time(std::string_view text) {
  const auto day = api::day_of_name_time(trim_spaces(text));
  if (day.empty())
    return parse_time(text, wall_clock().value);
  auto start = local_dates::midnight_of(day, 0);
  return std::max<std::int64_t>(0, std::mktime(&start)) * 1000;
}

std::int64_t utc_offset_of_name(std::string_view name) {
  for (auto at = name.rfind('@'); at != std::string_view::npos && at > 0; at = name.rfind('@', at - 1)) {
    const auto rest = name.substr(at + 1);
    if (const auto day = api::day_of_name_time(rest.substr(0, rest.find('/'))); !day.empty()) {
      auto local = local_dates::midnight_of(day, 1), utc = local;
      return ::timegm(&utc) - std::mktime(&local);
    }
  }
  return 0;
}

} // namespace weir::cli

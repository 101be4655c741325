#pragma once
// A date that a person types is a day in the time zone of the command. The API reads dates in UTC unless it is told
// the zone.
#include "messages/types/result.hpp"

#include <string_view>

namespace weir::cli {

/// As `parse_time`, but a date alone, or "yesterday", is the start of that day in the local time zone.
result<std::int64_t> parse_local_time(std::string_view text);

/// The seconds by which the local time zone is ahead of UTC at the end of the day that NAME@DATE names. 0 if the name
/// has no date.
std::int64_t utc_offset_of_name(std::string_view name);

} // namespace weir::cli

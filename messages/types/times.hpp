#pragma once
// Times as text for people: UTC, ISO 8601.
#include "messages/types/ids.hpp"
#include "messages/types/result.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace weir {

/// Formats a time in UTC as strftime does. The text has at most 63 characters.
std::string format_utc(std::int64_t seconds_since_1970, const char* format);
/// Reads the front of `text` as strptime does, in UTC, and returns seconds since 1970.
std::optional<std::int64_t> parse_utc(const std::string& text, const char* format);

/// "2026-11-21T10:00:00Z"
std::string time_text(std::int64_t seconds_since_1970);
/// Of an epoch on a chain that began then; empty when there is no epoch.
std::string epoch_time_text(epoch at, std::int64_t genesis_seconds);
/// Returns milliseconds since 1970. Takes RFC 3339 with any offset, a date in UTC ("2026-11-21", "20261121"), Unix
/// seconds (9 to 11 digits) or milliseconds (12 or more), or how long before `now_ms` ("2h", "3 days ago").
/// errc::usage names what is ambiguous.
result<std::int64_t> parse_time(std::string_view text, std::int64_t now_ms);
/// The same for the API, where a bare number is always milliseconds. errc::invalid_argument.
result<std::int64_t> parse_api_time(std::string_view text, std::int64_t now_ms);

} // namespace weir

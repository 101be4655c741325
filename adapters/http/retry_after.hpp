#pragma once
// Dates and delays in the fields of HTTP responses.
#include <cstdint>
#include <optional>
#include <string_view>

namespace weir::http {

/// Unix seconds of an HTTP date (RFC 9110, section 5.6.7); nothing if `text` is not a date.
std::optional<std::int64_t> parse_http_date(std::string_view text);

/// The seconds from `now` (Unix seconds) that a Retry-After value asks for, as a number or as a date (RFC 9110,
/// section 10.2.3), at most `max`. 0 if the value is malformed or lies in the past.
std::int64_t retry_after_seconds(std::string_view value, std::int64_t now, std::int64_t max);

} // namespace weir::http

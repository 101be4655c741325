#include "adapters/http/retry_after.hpp"

#include <curl/curl.h>

#include <algorithm>
#include <charconv>
#include <string>

namespace weir::http {

std::optional<std::int64_t> parse_http_date(std::string_view text) {
  const auto seconds = ::curl_getdate(std::string{text}.c_str(), nullptr);
  return seconds < 0 ? std::nullopt : std::optional<std::int64_t>{seconds};
}

std::int64_t retry_after_seconds(std::string_view value, std::int64_t now, std::int64_t max) {
  std::int64_t seconds = max; // stays if the number is too large to parse
  if (!value.empty() && value.find_first_not_of("0123456789") == value.npos)
    std::from_chars(value.data(), value.data() + value.size(), seconds);
  else
    seconds = parse_http_date(value).value_or(now) - now;
  return std::clamp<std::int64_t>(seconds, 0, max);
}

} // namespace weir::http

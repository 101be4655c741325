#pragma once
// The setting `auth-url`.
#include "adapters/http/url.hpp"
#include "node/config/options.hpp"
#include "node/config/values.hpp"

namespace weir {

/// Tokens travel to this URL, so it must be https unless it is on loopback.
inline status into_auth_url(std::string& value, const std::string& text) {
  WEIR_CHECK(into_http_url(value, text.substr(0, text.find_last_not_of('/') + 1)));
  const auto url = http::parse_url(value);
  if (url && url->scheme != "https" && !is_loopback(url->authority))
    return fail(errc::invalid_argument,
                "The URL must be https unless it is on loopback, because tokens are sent to it.");
  return {};
}

} // namespace weir

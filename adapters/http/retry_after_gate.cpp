#include "adapters/http/retry_after_gate.hpp"

#include "adapters/http/retry_after.hpp"
#include "adapters/http/url.hpp"

#include <algorithm>
#include <ctime>

namespace weir::http {

namespace {

std::string paused_origin(std::string_view url) {
  const auto parsed = parse_url(url);
  return parsed ? parsed->host + ':' + std::to_string(parsed->port) : std::string{url};
}

} // namespace

void retry_after_gate::note(std::string_view url, int http_status, const headers& fields) {
  const auto value = fields.get("Retry-After");
  if (http_status < 400 || !value)
    return;
  const std::chrono::seconds pause{retry_after_seconds(*value, std::time(nullptr), max_pause.count())};
  const std::lock_guard lock{mutex_};
  auto& until = paused_until_[paused_origin(url)];
  until = std::max(until, now_() + pause);
  if (paused_until_.size() > max_origins)
    paused_until_.erase(std::ranges::min_element(paused_until_, {}, [](const auto& row) { return row.second; }));
}

std::chrono::seconds retry_after_gate::remaining(std::string_view url) const {
  const std::lock_guard lock{mutex_};
  const auto found = paused_until_.find(paused_origin(url));
  if (found == paused_until_.end())
    return {};
  return std::max(std::chrono::ceil<std::chrono::seconds>(found->second - now_()), std::chrono::seconds{0});
}

} // namespace weir::http

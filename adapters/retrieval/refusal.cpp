#include "adapters/retrieval/refusal.hpp"

#include "adapters/http/ranges.hpp"
#include "messages/types/result.hpp"
#include "messages/types/units.hpp"

namespace weir::retrieval {

error refused_range(int http_status, const std::string& url) {
  auto value = "HTTP status " + std::to_string(http_status) + " from " + url;
  if (http_status == 404 || http_status == 410)
    return fail(errc::not_found, "The server does not have the requested data.", value);
  if (http_status == 401 || http_status == 403)
    return fail(errc::unauthenticated, "The server denied access to the requested data.", value);
  if (http_status == 429 || http_status >= 500)
    return fail(errc::unreachable, "The server is temporarily unavailable.", value);
  return fail(errc::protocol, "The server did not return the requested range.", value);
}

std::optional<std::uint64_t> size_in_answer(const http::client_head& head) {
  constexpr std::string_view unsatisfied = "bytes */";
  const auto field = head.fields.get("Content-Range").value_or("");
  if (head.status == 416 && field.starts_with(unsatisfied))
    if (const auto size = parse_number(field.substr(unsatisfied.size())))
      return *size;
  const auto range = http::parse_content_range(field);
  return head.status == 206 && range ? range->total : std::nullopt;
}

} // namespace weir::retrieval

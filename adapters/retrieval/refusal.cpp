#include "adapters/retrieval/refusal.hpp"

#include "messages/types/result.hpp"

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

} // namespace weir::retrieval

#pragma once
// Reads the replies of a provider's PDP API, which are untrusted. What does not fit is errc::protocol.
#include "adapters/http/client_types.hpp"
#include "messages/actors/warm.hpp"

namespace weir::warm {

/// The error for a status that the request does not expect: see messages/actors/warm.hpp. Curio answers 500 when the
/// contract would refuse a permission, so with `has_permission` that is a refusal and not an outage.
error provider_error(const http::client_response& reply, bool has_permission);

/// The last segment of the `Location`, which must be `path` followed by letters, digits and hyphens, on the provider at
/// `base`. The caller builds its next URL from this segment, so that the provider cannot direct it elsewhere.
result<std::string> location_id(const http::client_response& reply, std::string_view base, std::string_view path);

bool is_transaction_hash(std::string_view text);

/// The reply to a search for `piece`, which must name it. A web server that answers 200 to everything does not pass.
status check_found_piece(std::string_view body, const cid& piece);

/// The state of the pull of `piece`. errc::not_found stands for the data set, and errc::unsupported for the route.
result<pull_state> parse_pull_reply(const http::client_response& reply, const cid& piece);

} // namespace weir::warm

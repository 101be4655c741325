#pragma once
// The two ends of decoupled authorization over HTTP.
#include "node/api/core/http_call.hpp"

namespace weir::api {

/// Whether `weir auth-server` serves the operation.
bool is_account_operation(const operation& op);
/// Has the auth server check the request's token, if there is one, before `next` sees the request. Also adds the
/// request to the `open_requests`.
http::handler with_token_check(services& node, http::handler next);

} // namespace weir::api

#pragma once
// Login and registration. Only HTTP has them, because their rate limit needs the client's address.
#include "node/api/core/http_call.hpp"

namespace weir::api {

operations login_operations();

/// Counts a login or a registration against its client's address. Call it before the body is read.
/// errc::rate_limited.
status admit_login(const http_call& c);

} // namespace weir::api

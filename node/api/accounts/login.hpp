#pragma once
// Login and registration over HTTP, where their rate limit knows the client's address. A front end waits for
// `admit_login`, reads the body, and calls `accounts::log_in` or `accounts::register_user` with `client_address`.
#include "node/api/core/http_call.hpp"

namespace weir::api {

/// Has the rows that replace those of `core_operations` for which `is_login` is true.
operations login_operations();
bool is_login(const operation& op);

std::string client_address(const http_call& c);
/// Counts a login or a registration against its client's address. errc::rate_limited.
task<nothing> admit_login(const http_call& c);
/// The same, and then waits for the log of a cluster.
task<nothing> before_login(const operation& op, http_call c);

} // namespace weir::api

#pragma once
// Login and registration. Only HTTP has them, because their rate limit needs the client's address.
#include "node/api/core/call.hpp"

namespace weir::api {

operations login_operations();

} // namespace weir::api

#pragma once
#include "node/api/core/call.hpp"

namespace weir::api {

/// GET /doctor. Makes at most three read-only calls to the chain endpoint and one to the public URL; spends nothing.
void show_doctor(call c);

} // namespace weir::api

#pragma once
// Removing a content by its Estuary id.
#include "node/api/core/http_call.hpp"

namespace weir::api::estuary {

/// Removes an upload, or a pin together with its pin object.
task<nothing> remove_by_number(http_call c, std::string number);

} // namespace weir::api::estuary

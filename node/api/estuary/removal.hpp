#pragma once
// Removing a content by its Estuary id.
#include "node/api/core/http_call.hpp"

namespace weir::api::estuary {

/// Removes an upload, or a pin together with its pin object. Follows the rule of handlers.
status remove_by_number(const http_call& c, const std::string& number, const reply<nothing>& done);

} // namespace weir::api::estuary

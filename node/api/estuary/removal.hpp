#pragma once
// Removing a content by its Estuary id.
#include "node/api/core/http_call.hpp"

namespace weir::api::estuary {

/// Removes an upload, or a pin together with its pin object.
task<nothing> remove_by_number(http_call c, std::string number);
inline status remove_by_number(const http_call& c, const std::string& number, const reply<nothing>& done) { // LEGACY
  return reply_with(done, remove_by_number(c, number));
}

} // namespace weir::api::estuary

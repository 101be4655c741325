#pragma once
// The error of work that lacks disk space which the node will free by itself.
#include "messages/types/error.hpp"

namespace weir {

/// The `value` of that errc::overloaded. Clients compare it.
inline constexpr const char* disk_wait_value = "disk-room";
/// Its Retry-After.
inline constexpr const char* disk_wait_seconds = "10";

/// Whether the request may be repeated for as long as it gets this error. Its message says what the node waits for.
inline bool is_disk_wait(const error& e) {
  return e.code == errc::overloaded && e.value == disk_wait_value;
}

} // namespace weir

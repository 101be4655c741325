#pragma once
// Errors as callers other than the operator see them.
#include "messages/types/error.hpp"

namespace weir {

/// Removes the name of a file of the server, which storage errors have as their value.
inline error without_server_path(error e) {
  const bool of_storage = e.code == errc::io || e.code == errc::disk_full || e.code == errc::corrupt
                          || e.code == errc::changed || e.code == errc::malformed || e.code == errc::internal
                          || e.message.ends_with("No such file or directory."); // wording of strerror
  if (of_storage && e.value.starts_with('/'))
    e.value.clear();
  return e;
}

} // namespace weir

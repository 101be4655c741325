#pragma once
// Classifies the path that a user names as the source of an import. A symbolic link in that position is followed;
// links inside a folder are stored as links.
#include "storage/support/file.hpp"

#include <filesystem>

namespace weir {

struct named_source {
  std::filesystem::path path; ///< what to open: the target if a link was named
  bool is_link = false;       ///< a symbolic link was followed
  bool is_stream = false;     ///< a pipe, or an open file without a name: it can be read only once
};

/// Fails with errc::not_found for a missing path or a dangling link, and errc::unsupported for a device or a socket.
result<named_source> resolve_source(const std::filesystem::path& path);

/// Opens a pipe, or any file, for reading to its end. Fails with errc::unsupported instead of waiting for ever if no
/// program opens a named pipe for writing within three seconds.
result<file_descriptor> open_stream(const std::filesystem::path& path);

} // namespace weir

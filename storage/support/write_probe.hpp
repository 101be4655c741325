#pragma once
// Tests whether a disk accepts writes.
#include "messages/types/result.hpp"

#include <filesystem>

namespace weir {

/// Writes and syncs one page of a new file in the folder, and leaves nothing behind. errc::disk_full, errc::io.
status probe_write(const std::filesystem::path& folder);

} // namespace weir

#pragma once
// Compares two files or folders on disk.
#include "messages/types/result.hpp"

#include <filesystem>

namespace weir::cli {

/// Succeeds when both trees have the same names, file contents and link targets. Links are not followed.
/// Returns errc::corrupt with the first path that differs, or errc::io.
status compare_trees(const std::filesystem::path& original, const std::filesystem::path& copy);

} // namespace weir::cli

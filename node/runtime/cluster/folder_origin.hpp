#pragma once
// Tells whether a member's folder is the one in which it last ran, or a copy that may be older.
//
// The file cluster/origin holds its own time of creation, or its inode number where the file system has no such time.
// No program can copy either. A rollback of the whole file system keeps both, and is not noticed.
#include "messages/types/result.hpp"

#include <filesystem>

namespace weir::cluster {

/// False also if the file is missing.
bool is_copied_folder(const std::filesystem::path& data);
/// Replaces the file, so that a copy from before this call differs even if it is written over the original.
status mark_folder_original(const std::filesystem::path& data);
/// Makes the folder count as a copy, because its member is about to forget entries.
status mark_folder_copied(const std::filesystem::path& data);

} // namespace weir::cluster

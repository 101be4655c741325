#pragma once
// Asks a file system what it does with a name, by trying it in a temporary subfolder. Its type would not tell: FUSE and
// network shares have the rules of what is behind them, and their errors and inode numbers differ.
#include "messages/types/result.hpp"

#include <filesystem>
#include <optional>

#include <sys/types.h>

namespace weir::cli {

/// False if that cannot be found out, as in a folder that is not writable.
bool refuses_name(const std::filesystem::path& folder, const std::string& name);
/// Whether both names would lead to one file in the folder. Nothing if that cannot be found out.
std::optional<bool> is_same_name(const std::filesystem::path& folder, const std::string& first,
                                 const std::string& second);
/// Fails if the disk is full, read-only or gone. `device` is the one that the folder had before.
status check_disk_takes_files(const std::filesystem::path& folder, dev_t device);

} // namespace weir::cli

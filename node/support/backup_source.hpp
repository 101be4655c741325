#pragma once
// What a backup derives from its folder, on the node's machine or another. `source` is a `typed_source`.
#include <filesystem>
#include <string>

namespace weir {

/// The absolute path as a backup saves it: with its links, which each run follows, but without dots and a last slash.
std::filesystem::path typed_source(const std::filesystem::path& path);

/// The folder's name, or "home" for a home folder.
std::string default_backup_name(const std::filesystem::path& source);

/// Rewrites a pattern that reaches the folder by another path. Only one that starts with the job's source can follow
/// that to another machine.
std::string with_source_spelling(const std::string& pattern, const std::filesystem::path& source);

} // namespace weir

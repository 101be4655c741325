#pragma once
// The exclude patterns that a backup, a folder job or a data set saves. One of the form `#ignore-file:PATH` stands for
// the lines of that file, which is read for each run. Earlier releases take it for a comment.
#include "storage/import/ignore_rules.hpp"

namespace weir {

inline constexpr std::string_view ignore_file_mark = "#ignore-file:";
/// Of all the files that the patterns name, without comments and blank lines.
inline constexpr std::size_t max_ignore_file_patterns = 4096;
inline constexpr std::size_t max_ignore_file_line = 4096;

/// Like `pattern_mark_size`, and also knows `ignore_file_mark`.
std::size_t saved_mark_size(std::string_view pattern);

/// errc::invalid_argument if they are too many or too long for a record.
status check_saved_patterns(const std::vector<std::string>& patterns);

/// Adds the patterns for the folder `root`, and reads the files that they name. errc::invalid_argument if one of those
/// cannot be read, because a run without it would store what was meant to be left out.
status add_saved_patterns(ignore_rules& rules, const std::vector<std::string>& patterns, const std::string& root);

/// Makes a pattern that names a path below the folder `from` name the same path below `to`.
std::string moved_pattern(const std::string& pattern, const std::string& from, const std::string& to);

/// Removes patterns, and then appends others. An ignore file can be named by its path alone. errc::not_found for a
/// pattern that the list does not have.
status edit_saved_patterns(std::vector<std::string>& patterns, const std::vector<std::string>& removed,
                           const std::vector<std::string>& added);

} // namespace weir

#pragma once
// The rules for the files of a source that is in use. A backup, `weir sync` and the rescan of a data set share them.
#include "messages/types/result.hpp"

#include <cstdint>
#include <functional>

#include <sys/stat.h>

namespace weir {

/// Whether a file of the stored size counts as unchanged without being read. Otherwise its CID decides, because a
/// writer can restore the modification time, and `chmod` alone moves the change time.
inline bool is_unchanged_by_times(bool has_same_mtime, bool has_same_ctime, bool ignores_ctime) {
  return has_same_mtime && (has_same_ctime || ignores_ctime);
}

/// What has happened to a file while it was read.
enum class file_change : std::uint8_t { none, grown, rewritten };

/// Judges a file that was read up to the length that it had when it was `opened`. The bytes are a version of the file
/// unless it was `rewritten`. `reads_the_same` reads them again, and is called only for a file that may have grown.
result<file_change> find_file_change(int fd, const struct stat& opened,
                                     const std::function<result<bool>()>& reads_the_same);

} // namespace weir

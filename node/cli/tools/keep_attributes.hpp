#pragma once
// Permissions and times of a UnixFS node onto a file or folder that is open.
#include "storage/unixfs/data.hpp"

#include <sys/stat.h>

namespace weir::cli {

/// As far as the file system lets us; no set-id bits.
inline void keep_attributes(int fd, const unixfs::attributes& attr, mode_t at_least) {
  if (attr.mode)
    (void)!::fchmod(fd, (*attr.mode & 01777) | at_least);
  if (!attr.mtime)
    return;
  timespec times[2] = {{0, UTIME_OMIT}, {attr.mtime->seconds, static_cast<long>(attr.mtime->nanoseconds)}};
  (void)!::futimens(fd, times);
}

} // namespace weir::cli

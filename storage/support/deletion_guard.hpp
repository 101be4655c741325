#pragma once
// The guard of every deletion that mirrors a source. A folder that has lost all its files looks like the mount point of
// a disk that is not mounted, so its files stay. If it is the source itself, nothing is deleted.
#include "messages/types/result.hpp"

namespace weir {

/// `has_files` and `loses_files` include the folders below, and count symbolic links.
inline bool looks_unmounted(bool has_files, bool loses_files, bool allow_empty) {
  return !has_files && loses_files && !allow_empty;
}

inline error emptied_source_error(const std::string& source) {
  return fail(errc::precondition,
              "The folder has no files, so a run would delete everything. Check that its disk is mounted, or "
              "pass --allow-empty.",
              source);
}

inline error emptied_folder_error() {
  return fail(errc::precondition, "The folder has none of its files left. Check that its disk is mounted. If "
                                  "they were deleted, remove the folder too, or pass --allow-empty.");
}

} // namespace weir

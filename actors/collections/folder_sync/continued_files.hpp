#pragma once
// A run can end before a file that is larger than the disk is stored. It names the file among the paths that it has
// left out, after those that have failed. The next run continues the file, so it is no failure of the job.
#include "storage/records/sync_run_table.hpp"

#include <algorithm>

namespace weir::folder_sync {

/// The records of runs have this text, and it is all that identifies such a path.
inline constexpr std::string_view continued_file_message =
    "It is larger than the node's disk, and not stored yet. The next run continues it.";

inline bool is_continued(std::string_view message) {
  return message == continued_file_message;
}

/// The outcome as it would be if the continued files were unchanged ones.
inline sync_outcome without_continued_files(sync_outcome outcome) {
  if (std::erase_if(outcome.failures, [](const sync_failure& each) { return is_continued(each.message); }) > 0) {
    outcome.unchanged += outcome.failed - outcome.failures.size();
    outcome.failed = outcome.failures.size();
  }
  return outcome;
}

inline bool has_continued_files(const sync_run& run) {
  return std::ranges::any_of(run.outcome.failures, is_continued, &sync_failure::message);
}

} // namespace weir::folder_sync

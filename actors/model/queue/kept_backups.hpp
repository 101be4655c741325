#pragma once
// Which backups of the records exist, as far as the runs of the backup jobs show it.
#include "actors/model/queue/job_records.hpp"

namespace weir::queue {

inline std::size_t backups_to_keep(const queue_job& job) {
  constexpr std::size_t default_count = 7;
  return job.settings.keep == 0 ? default_count : job.settings.keep;
}

/// A backup has the records of some moment from `from` to `until`.
struct kept_backup {
  std::string job;
  unix_ms from, until;
};

/// Includes a backup that is being written. One item stands for all that are older than their job's history.
result<std::vector<kept_backup>> kept_backups(const records::reader& state);

} // namespace weir::queue

#pragma once
// What the last runs of a job or of a folder have come to. Jobs and `weir sync` have different records, and one shape
// here.
#include "actors/model/queue/job_records.hpp"
#include "storage/records/sync_run_table.hpp"

#include <map>

namespace weir::health {

/// The runs in a row that have not reached the end of their source.
struct failed_runs {
  std::size_t count = 0;     ///< 0 if the last run has reached it
  std::size_t planned = 0;   ///< those that a schedule or a person has started, and so no retries
  bool lacks_source = false; ///< the last one found its source gone, unreadable or empty
  unix_ms since{}, last{};
  problem why{}; ///< of the last one
};

struct job_history {
  failed_runs failed;
  std::size_t partial_runs = 0; ///< that have left paths out since the last complete one, without the retries
  errc partial_reason = errc::none;
  bool is_continued = false; ///< a restart has interrupted a run that advanced, since the last complete run
  unix_ms last_success; ///< of the newest run that has reached its end, or else the start of the oldest that is kept
};

result<job_history> read_job_history(const records::reader& state, const queue::queue_job& job);

struct folder_history {
  failed_runs failed;
  std::vector<sync_run> partial{}; ///< the runs that have left paths out since the last complete one, newest first
  std::size_t empty_runs = 0;      ///< complete runs that have found no files, after one that found some
  unix_ms empty_since{};
  std::size_t interrupted_runs = 0; ///< since the last that reached its end, each before the collection's last write
};

struct collection_history {
  std::map<std::string, folder_history> folders;
  std::uint64_t files = 0; ///< that the newest run saw which has reached its end
};

/// A run that was interrupted is no failure if the collection has changed since it began. A first upload can take many
/// runs, so there the same holds for one that stopped early.
result<collection_history> read_collection_history(const records::reader& state, const stored<collection>& parent);

} // namespace weir::health

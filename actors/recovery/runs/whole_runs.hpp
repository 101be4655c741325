#pragma once
// Whether a run is whole: it reached the end of its source, and every entry that its collection had then can be read.
// A read of the collection at the run's end gives those entries. Every function blocks.
#include "actors/collections/sync_runs.hpp"
#include "storage/records/groups/set_counts.hpp"

#include <set>

namespace weir::recovery {

/// Whether the run's own record allows it to be whole.
bool may_be_whole(const sync_run& run);

/// The runs that wrote to `path` and may be whole, newest first.
result<std::vector<sync_run>> candidate_runs(const records::reader& state, const collection_id& id,
                                             const std::string& path = {});

/// Sets `is_altered` on each run whose entries have been removed or redated, and returns the time of the collection's
/// last write or deletion. It reads every entry and version once.
result<unix_ms> find_altered_runs(const records::reader& state, const collection_id& id, std::vector<sync_run>& runs);

/// Visits the collection's share of each set, with a content that stands for the set.
status each_share_sample(const records::reader& state, const collection_id& id,
                         const std::function<status(const records::collection_share&, const content&)>& visit);

/// Removes the runs that left an entry of one of these shares at or below `path`. It first reads a few entries of each
/// share, and the others only while a run remains.
status drop_runs_that_need(const records::reader& state, std::span<const records::collection_share> shares,
                           const std::string& path, std::vector<sync_run>& runs);

struct whole_run_search {
  std::optional<sync_run> run;
  bool is_present = false; ///< the collection has not changed since that run
  unix_ms last_change{};   ///< of the collection; set with `run`
};
/// The newest run that is whole at and below `path`. `unreadable` are pieces that are worse than their records say.
result<whole_run_search> find_whole_run(const records::reader& state, const collection_id& id,
                                        const std::string& path = {}, const std::set<cid>& unreadable = {});

/// Says that a recovery has left files which are no run, and names the whole run. Empty if it has not, or if a later
/// run has reached its end.
result<std::string> mixed_files_warning(const records::reader& state, const collection_id& id);

} // namespace weir::recovery

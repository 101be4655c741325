#pragma once
// The runs of `weir sync` and of folder jobs: their requests to the collections service, and their rules.
#include "actors/collections/requests.hpp"
#include "messages/types/entry_versions.hpp"
#include "storage/records/sync_run_table.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir {
class service;
}

namespace weir::collections {

/// A collection keeps this many runs. The newest `recent_runs` are all kept, with their failed paths.
inline constexpr std::size_t max_runs = 1000, recent_runs = 100;
inline constexpr std::size_t max_run_failures = 10, max_run_attributes = 6144, max_mount_point_bytes = 4096;

/// "unfinished", "failed" (it stopped early), "partial" (some paths failed) or "complete".
std::string_view state_of_run(const sync_run& run);

/// Whether the run has walked its whole source, whatever it left out and named.
bool has_reached_end(const sync_run& run);
/// The number of the first run that left the same files.
inline std::uint64_t first_equal_run(const sync_run& run) {
  return run.same_as != 0 ? run.same_as : run.number;
}
/// Whether the run's folder is at, above or below the path.
bool writes_to(const sync_run& run, const std::string& path);

struct run_view : sync_run {
  std::string state;

  /// Its state is "thinned" for a complete run that can no longer be restored whole.
  static run_view of(const sync_run& run);
  void describe(schema::builder& f);
};

struct last_runs {
  std::optional<run_view> complete, incomplete;
  void describe(schema::builder& f);
};

struct begin_run_request : collection_request {
  using response = run_view;
  sync_origin origin{};
  bool deletes = false;
  std::string key{}, attributes{};
  std::vector<std::string> mount_points{};
  void describe(schema::builder& f);
};

/// A run that has ended stays as it is.
struct end_run_request : collection_request {
  using response = run_view;
  std::uint64_t run = 0;
  sync_outcome outcome{};
  std::optional<std::vector<std::string>> mount_points{};
  std::optional<bool> reached_end{}; ///< replaces that of `outcome`; clients of earlier releases do not send it
  bool is_backup = false;
  std::vector<std::string> mounted_folders{};
  std::uint64_t deleted_excluded = 0;
  bool allows_deletions = false;
  void describe(schema::builder& f);
};

void describe_origin(schema::builder& f, sync_origin& origin);
void serve_runs(service& s);

/// Newest first.
result<std::vector<sync_run>> runs_of(const records::reader& state, const collection_id& id);
/// Considers the runs that wrote to `path` or below it.
result<last_runs> last_runs_of(const records::reader& state, const collection_id& id, const std::string& path = {});
/// errc::precondition if `deleting` is more than half of the `existing` files, and another source has written to the
/// folder since this one last mirrored it.
status check_deletion(const records::reader& state, const collection_id& id, const sync_origin& origin,
                      std::uint64_t deleting, std::uint64_t existing, bool is_of_job = false);
bool is_same_origin(const sync_origin& a, const sync_origin& b);
/// Whether `check_deletion` has ended the run. Its totals then say nothing about its source.
bool was_deletion_refused(const sync_run& run);
/// The folders below the source that may be mount points, by its earlier runs. Unset if any folder may be one.
result<std::optional<std::vector<std::string>>> mount_points_of(const records::reader& state, const collection_id& id,
                                                                const sync_origin& origin);
result<run_marks> marks_of(const records::reader& state, const collection_id& id);
/// The ends of the runs of a backup whose versions no rule removes: the newest that was safe, the next after it,
/// the recoverable one and the seven newest. Without the later ones, a strict rule would thin each run before it became
/// safe.
result<std::vector<unix_ms>> spared_run_ends(const records::reader& state, const collection_id& id);

/// Marks the runs that have left one of these versions, for the transaction in which a rule removes them.
result<records::transaction_builder> mark_thinned_runs(const records::reader& state, const collection_id& id,
                                                       const std::vector<entry_version>& removed);
status remove_runs(const records::reader& state, const collection_id& id, records::transaction_builder& t);

} // namespace weir::collections

#pragma once
// Where a run stores its files: in this node's own collection, or through a node's API. A sink only transports.
// What is stored, counted and deleted is decided in sync_executor.hpp.
#include "actors/collections/folder_sync/folder_planner.hpp"
#include "actors/support/service/task.hpp"
#include "storage/records/sync_run_table.hpp"

namespace weir::folder_sync {

/// Gets the outcomes of `sync_sink::store`. Any thread may call it, but only one at a time.
class upload_listener {
public:
  virtual ~upload_listener() = default;
  /// So many bytes of the current large file have been read.
  virtual void on_read(std::uint64_t position) = 0;
  /// The file is stored, or has failed for a reason that does not end the run.
  virtual void on_done(const planned_file& f, const status& stored) = 0;
  /// The file is being written, and a later run will store it.
  virtual void on_postponed(const planned_file& f) = 0;
};

/// The end of a run, for its record.
struct run_report {
  sync_outcome outcome;
  std::optional<std::vector<std::string>> mount_points;
  bool is_backup = false;
  // For the warning that a backup covers less.
  std::vector<std::string> mounted_folders{};
  std::uint64_t deleted_excluded = 0;
  bool allows_deletions = false;
};

/// An error of any method ends the run. The arguments outlive the returned task.
class sync_sink : public collection_listing {
public:
  /// Sets the options that depend on the collection and its node. The sink records the start of the run here, or at
  /// the latest before its first change.
  virtual task<nothing> open(plan_options& options) = 0;
  /// Makes the entry of each file from its `source`. Returns an outcome for each.
  virtual task<std::vector<status>> copy(std::span<const planned_file> files) = 0;
  /// Reads the files with `live_reader`, and stores them.
  virtual task<nothing> store(std::span<planned_file> files, upload_listener& listener) = 0;
  /// Stores the files that `store` has put off because they can take days. It is called after the last `store`.
  virtual task<nothing> store_deferred(upload_listener& /* listener */) { return nothing{}; }
  /// errc::precondition if the plan deletes most of what another source has stored.
  virtual status check_deletion(const sync_plan& plan) = 0;
  /// Returns an outcome for each path.
  virtual task<std::vector<status>> remove(std::span<const std::string> paths) = 0;
  /// Records the end of the run. `done` has the error that has stopped it early.
  virtual task<nothing> close(const run_report& report, const status& done) = 0;

  virtual std::uint64_t sent_bytes() const = 0;
};

} // namespace weir::folder_sync

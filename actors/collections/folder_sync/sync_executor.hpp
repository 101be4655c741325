#pragma once
// One run of `weir sync` or of a folder job: plans the folder, copies what the collection has already, stores the rest,
// deletes last, and reports the outcome.
#include "actors/collections/folder_sync/copy_finder.hpp"
#include "actors/collections/folder_sync/run_notes.hpp"
#include "actors/collections/folder_sync/sync_sink.hpp"
#include "actors/model/queue/job_progress.hpp"

namespace weir::folder_sync {

struct sync_options {
  plan_options plan;
  /// The run is recorded as a backup, and stores busy files if the collection keeps versions.
  bool is_backup = false;
  bool reuses_bytes = true; ///< a moved or copied file shares the content of an entry with the same bytes
  bool force = false;       ///< it may delete most of what another source has stored
  bool dry_run = false;     ///< it only plans; needs a `max_planned` of 0
  /// It stores whenever so many files are planned, which limits its memory. With 0 it plans the whole folder first,
  /// and changes nothing if its deletions are refused.
  std::size_t max_planned = 0;
};

/// Lets the caller show a run and cancel it.
class sync_observer : public walk_observer {
public:
  /// The walk has ended. With a `max_planned` of 0, nothing has been stored yet.
  virtual void on_planned(const run_notes& /* notes */) {}
  virtual void on_progress(const job_progress& /* progress */) {}
};

struct sync_totals {
  std::uint64_t files = 0, bytes = 0, deleted = 0;
  std::uint64_t updated = 0; ///< unchanged files with new metadata
};

class sync_executor : walk_observer, upload_listener {
public:
  /// The sink and the observer outlive it.
  sync_executor(sync_options options, sync_sink& sink, sync_observer& observer)
      : options_{std::move(options)}, sink_{sink}, observer_{observer} {}

  /// Call it once. It blocks while it reads the disk, and needs an actor only if the sink does. A path that cannot be
  /// stored is no error: it is in the plan's `failures`. A cancelled run records no end.
  task<nothing> run();

  /// It keeps its `files` and `copies` only in a dry run.
  const sync_plan& plan() const { return plan_; }
  const sync_totals& totals() const { return totals_; }
  const run_notes& notes() const { return notes_; }

private:
  void visit(const std::string& inside, bool is_folder) override;
  void note(remark what, const std::string& inside) override;
  bool is_cancelled() const override { return observer_.is_cancelled(); }
  void on_read(std::uint64_t position) override;
  void on_done(const planned_file& f, const status& stored) override;
  void on_postponed(const planned_file& f) override;

  task<nothing> mirror();
  task<nothing> walk();
  void estimate_totals();
  void add_to_totals(const sync_plan& plan);
  task<nothing> store_planned();
  task<nothing> store_files();
  task<nothing> copy_planned();
  task<nothing> remove_extra_paths();
  status check_deletion();
  void count_dry_run();
  void note_stored_name(const planned_file& f);
  void count_copied(const planned_file& f);
  void advance(const planned_file& f);
  void spare_old_path(const planned_file& f);
  bool may_be_old_path(const std::string& path) const;
  std::string inside_of(const planned_file& f) const;
  run_report report(const status& done, bool has_source) const;

  sync_options options_;
  sync_sink& sink_;
  sync_observer& observer_;
  copy_finder finder_{sink_, observer_};
  sync_plan plan_;
  sync_totals totals_;
  job_progress progress_;
  run_notes notes_;
  std::vector<bool> matched_;                       ///< for each exclude pattern
  std::set<std::string> unstored_sources_;          ///< the entries that files were to be copied from, which failed
  bool has_continued_file_ = false;                 ///< one that is larger than the disk is not stored yet
  std::map<std::string, std::string> linked_paths_; ///< by `hard_link`: the name that was stored, or empty until then
};

} // namespace weir::folder_sync

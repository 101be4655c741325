// The recorded runs of `weir sync` and of folder jobs.
#include "actors/collections/sync_runs.hpp"
#include "actors/collections/coverage_loss.hpp"

#include "actors/model/queue/job_progress.hpp"
#include "actors/model/queue/job_records.hpp"
#include "messages/types/units.hpp"
#include "node/operations/collections/collections.hpp"
#include "node/operations/collections/run_additions.hpp"
#include "node/operations/collections/safe_runs.hpp"

namespace weir::api::sync_run_ops {

struct list_request : collection_request, page_request {
  void describe(schema::builder& f) {
    collection_request::describe(f);
    page_request::describe(f, false);
  }
};

result<page<collections::run_view>> list(const context& c, const list_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *state, q.id));
  records::scan_range range{records::encode_prefix(parent.id), {}};
  if (const auto number = parse_number(q.after))
    range.after = records::encode_key(std::tuple{parent.id, ~*number});
  else if (!q.after.empty())
    return invalid_cursor(q.after);
  page<collections::run_view> found;
  const auto take = [&found](const sync_run& run) {
    found.items.push_back(collections::run_view::of(run));
    return status{};
  };
  WEIR_CHECK(scan_page<sync_run>(*state, range, q.limit, found, take,
                                 [](const sync_run& run) { return std::to_string(run.number); }));
  return found;
}

struct last_request : collection_request {
  std::string path;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("path", path, "Only runs that wrote to this path or below it.");
  }
};

struct last_view : collections::last_runs {
  bool running = false;
  void describe(schema::builder& f) {
    last_runs::describe(f);
    f("running", running, "An unfinished run is that of a running job, or has reported in the last 15 seconds.");
  }
};

result<bool> has_live_run(const context& c, const records::reader& state, const collection& parent,
                          const std::string& path) {
  WEIR_TRY(const auto jobs, queue::list_jobs(state, parent.owner));
  const bool has_running_job = std::ranges::any_of(jobs, [&parent](const queue::queue_job& job) {
    return job.running && job.settings.kind == "folder" && job.settings.target == parent.name;
  });
  const auto folder = collections::as_folder(path);
  WEIR_TRY(const auto runs, collections::runs_of(state, parent.id));
  return std::ranges::any_of(runs, [&](const sync_run& run) {
    return run.ended.value == 0 && (folder.starts_with(run.origin.folder) || run.origin.folder.starts_with(folder))
           && (has_running_job || c.node->actors.job_progress->has_heartbeat(parent.id.value, run.key));
  });
}

result<last_view> last(const context& c, const last_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *state, q.id));
  WEIR_TRY(auto found, collections::last_runs_of(*state, parent.id, q.path));
  WEIR_TRY(const bool running, has_live_run(c, *state, parent, q.path));
  return last_view{std::move(found), running};
}

struct deletion_request : collection_request {
  sync_origin origin;
  std::uint64_t deleting = 0, existing = 0;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    collections::describe_origin(f, origin);
    f("deleting", deleting, "The number of files that the run would delete.");
    f("existing", existing, "The number of files that the folder has before the run.");
  }
};

result<nothing> check_deletion(const context& c, const deletion_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *state, q.id));
  WEIR_CHECK(collections::check_deletion(*state, parent.id, q.origin, q.deleting, q.existing));
  return nothing{};
}

struct mounts_request : collection_request {
  sync_origin origin;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    collections::describe_origin(f, origin);
  }
};

struct mounts_view {
  bool known = false;
  std::vector<std::string> mount_points;
  void describe(schema::builder& f) {
    f.named("RecordedMountPoints");
    f("known", known, "A run of this source has recorded them. Otherwise any folder may be a mount point.");
    f("mountPoints", mount_points, "The folders below the source that are or may be mount points.");
  }
};

result<mounts_view> mount_points(const context& c, const mounts_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *state, q.id));
  WEIR_TRY(const auto found, collections::mount_points_of(*state, parent.id, q.origin));
  return mounts_view{found.has_value(), found.value_or(std::vector<std::string>{})};
}

operations table() {
  return {
      define<list>("collections.runs", "GET /collections/{id}/runs", allow::reader,
                   "List the runs of `weir sync` and of folder jobs, newest first."),
      define<get_run_additions>(
          "collections.runAdditions", "GET /collections/{id}/run-additions", allow::reader,
          "Show how many bytes each run has added to the pieces.",
          {.description =
               "It reads a record for each file, and refuses a collection with over 100,000 files and versions."}),
      define<last>("collections.lastRuns", "GET /collections/{id}/last-runs", allow::reader,
                   "Show the last complete run, and a later one that is not complete."),
      define<get_run_safety>("collections.safeRun", "GET /collections/{id}/safe-run", allow::reader,
                             "Show the newest run that the seed words would bring back whole."),
      define<get_moment_safety>("collections.moment", "GET /collections/{id}/moment", allow::reader,
                                "Show whether the files of an earlier moment are safe, whatever was stored since."),
      define<check_deletion>("collections.checkDeletion", "GET /collections/{id}/check-deletion", allow::reader,
                             "Fail if a run would delete most of the files that another source has stored."),
      define<mount_points>("collections.mountPoints", "GET /collections/{id}/mount-points", allow::reader,
                           "List the mount points that the runs of a source have recorded."),
      define<collections::begin_run_request>("collections.beginRun", "POST /collections/{id}/runs", allow::appender,
                                             "Record the start of a run.", {.status = 201})
          .as_upload(upload_step::to_collection),
      define<collections::end_run_request>("collections.endRun", "POST /collections/{id}/end-run", allow::appender,
                                           "Record the outcome of a run.",
                                           {.description = "A run that has ended stays as it is."}),
      define<collections::acknowledge_loss_request>(
          "collections.acknowledge", "POST /collections/{id}/acknowledge", allow::writer,
          "Accept that a backup covers less than it did. The versions that only this has kept are removed.",
          {.description = "It ends the warning `backup-covers-less`, and the retention rule applies to the run before "
                          "the loss again."}),
  };
}

} // namespace weir::api::sync_run_ops

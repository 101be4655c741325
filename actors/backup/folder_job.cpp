#include "actors/backup/folder_job.hpp"

#include "actors/backup/folder_watcher.hpp"
#include "actors/backup/local_sink.hpp"
#include "actors/collections/entries.hpp"
#include "actors/collections/folder_sync/continued_files.hpp"
#include "actors/collections/folder_sync/sync_executor.hpp"
#include "actors/jobs/job_requests.hpp"
#include "storage/datasets/source_folder.hpp"
#include "storage/import/saved_patterns.hpp"

namespace weir::queue {

namespace {

constexpr std::size_t max_planned_files = 20'000, max_message_notes_bytes = 4096;

result<folder_sync::sync_options> sync_options_of(const queue_job& job, const std::string& folder) {
  const auto& s = job.settings;
  folder_sync::sync_options options{.plan = {.source = folder,
                                             .deletes = s.deletes,
                                             .allow_empty = s.allow_empty,
                                             .deletes_excluded = s.delete_excluded,
                                             .replaces_folders = true,
                                             .ignore_ctime = s.ignore_ctime,
                                             .limits = {s.exclude_caches, s.one_file_system}},
                                    .is_backup = s.is_backup(),
                                    .force = job.forces_deletions,
                                    .max_planned = max_planned_files};
  WEIR_CHECK(add_saved_patterns(options.plan.excluded, s.exclude, s.source));
  return options;
}

/// An error that names the folder itself says that it is gone, unreadable or empty, as without its disk.
void finish_folder_run(job_run& run, const std::string& source, const result<std::string>& outcome) {
  run.failure.lacks_source |=
      !outcome && (outcome.error().value == source || outcome.error().value == datasets::printable_path(source));
  run.finish(outcome);
}

class folder_job : folder_sync::sync_observer {
public:
  folder_job(job_run& run, collection into, folder_sync::sync_options options)
      : run_{run}, sink_{run, std::move(into)}, executor_{std::move(options), sink_, *this} {}

  /// Ends with the message of the run.
  task<std::string> run() {
    WEIR_AWAIT_CHECK(executor_.run());
    const auto& failures = executor_.plan().failures;
    const auto count = failures.size() - continued_files().size();
    if (count == 0)
      co_return summary();
    const auto& last = failures[count - 1];
    const bool has_others = executor_.totals().files + executor_.plan().unchanged > 0;
    run_.failure = {last.code, false, has_others ? count : 0};
    const auto what =
        count == 1 ? "1 path was not stored: " : std::to_string(count) + " paths were not stored, such as ";
    co_return fail(errc::io, what + last.value + ": " + last.message + " " + summary()); // an alert shows the start
  }

private:
  bool is_cancelled() const override { return run_.is_stopping(); }

  void on_progress(const job_progress& progress) override {
    run_.d.job_progress->set(run_.job.owner, run_.job.name, progress);
  }

  std::span<const error> continued_files() const {
    const auto& failures = executor_.plan().failures;
    return {std::ranges::find_if(failures, folder_sync::is_continued, &error::message), failures.end()};
  }

  std::string summary() const {
    const auto& totals = executor_.totals();
    auto text = "Stored " + std::to_string(totals.files) + " files."
                + (run_.job.settings.deletes ? " Deleted " + std::to_string(totals.deleted) + "." : "");
    for (const auto& each : continued_files())
      if (text.size() < max_message_notes_bytes)
        text.append(" ").append(each.value).append(": ").append(each.message);
    for (const auto& each : executor_.notes().list(run_.job.settings.source))
      if (text.size() + each.text.size() < max_message_notes_bytes)
        text.append(" ").append(each.text);
    return text;
  }

  job_run& run_;
  local_sink sink_;
  folder_sync::sync_executor executor_;
};

} // namespace

status run_folder(job_run& run) {
  if (!run.services.objects)
    return fail(errc::unsupported, "This kind of job needs a node with the API role.");
  run.on_exit = [&run] { run.d.job_progress->erase(run.job.owner, run.job.name); };
  // The collection may have been renamed or deleted since the run was started, and the job with it.
  const auto find_target = [&run](const records::reader& state) -> result<std::optional<collection>> {
    WEIR_TRY(const auto job, find_job(state, {run.job.owner, run.job.name}));
    run.job.settings.target =
        job.settings.source == run.job.settings.source ? job.settings.target : run.job.settings.target;
    return collections::find_by_name(state, job.owner, run.job.settings.target);
  };
  auto create = [&run, find_target, id = collection_id{run.d.world.uuid()},
                 now = run.d.world.wall()](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto known, find_target(newest));
    WEIR_CHECK(check_folder_target(newest, run.job));
    return known ? transaction_builder{}
                 : collections::create_collection(newest, {id, run.job.owner, run.job.settings.target, {}, now}, false);
  };
  run.commit(create, [&run, find_target]() -> status {
    WEIR_TRY(const auto into, find_target(*run.d.look()));
    if (!into)
      return fail(errc::not_found, "The collection was deleted.", run.job.settings.target);
    const auto folder = resolved_source(run.job.settings.source);
    WEIR_TRY(auto options, sync_options_of(run.job, folder));
    const auto job = std::make_shared<folder_job>(run, *into, std::move(options));
    job->run().then(
        [&run, job, folder](const result<std::string>& outcome) { finish_folder_run(run, folder, outcome); });
    return {};
  });
  return {};
}

std::shared_ptr<void> watch_folder(const job_settings& settings, std::function<void()> changed) {
  if (settings.no_watch)
    return nullptr;
  return std::make_shared<folder_watcher>(
      settings.source, std::move(changed), settings.deletes,
      folder_sync::folder_limits{settings.exclude_caches, settings.one_file_system});
}

} // namespace weir::queue

// The kind rescan: adds the new and changed files of a data set's source.
#include "actors/datasets/dataset_requests.hpp"
#include "actors/jobs/job_run.hpp"
#include "actors/model/datasets/collected_changes.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "actors/support/service/record_change.hpp"

#include <filesystem>

#include <unistd.h>

namespace weir::queue {

namespace {

/// Returns the data set as soon as it is not being prepared.
task<dataset> await_preparation(job_run& run, std::string id) {
  for (;;) {
    auto state = run.d.look();
    WEIR_CO_TRY(const auto set, datasets::find_dataset(*state, id));
    if (set.value.state == dataset_state::paused)
      co_return fail(errc::precondition, "The preparation is paused. Run `weir prep resume`, or pause this job.",
                     set.value.name);
    if (set.value.state != dataset_state::active)
      co_return set.value;
    const auto seen = std::exchange(state, {})->at();
    WEIR_AWAIT_CHECK(await_record_change(run.self, run.d, table_id::datasets, records::encode_key(set.value.id), seen,
                                         std::chrono::hours{1}));
  }
}

/// Whether the folder is on this machine, and has no file that can be read. It gives up after 10,000 entries.
bool has_only_unreadable_paths(const std::filesystem::path& folder) {
  namespace fs = std::filesystem;
  constexpr int max_entries = 10'000;
  std::error_code code;
  fs::recursive_directory_iterator entry{folder, fs::directory_options::skip_permission_denied, code};
  for (int seen = 0; !code && entry != fs::recursive_directory_iterator{}; entry.increment(code)) {
    std::error_code ignored;
    if (++seen > max_entries || (entry->is_regular_file(ignored) && ::access(entry->path().c_str(), R_OK) == 0))
      return false;
  }
  return !code;
}

/// A scan that is running may have passed a new file already, so the run waits for it and starts its own.
task<std::string> rescan_dataset(job_run& run) {
  WEIR_AWAIT(const auto before, await_preparation(run, run.job.settings.source));
  const auto& services = *run.d.directory;
  const datasets::source_missing_request check{before.path};
  WEIR_AWAIT(const bool is_missing, services.ask(run.self, service_ids::datasets, {}, check));
  const auto settings = run.job.settings;
  run.failure.lacks_source = is_missing && !(settings.deletes && settings.allow_empty);
  if (run.failure.lacks_source) // the scan would find nothing new, and succeed
    co_return fail(errc::not_found, "The source of the data set is gone or empty. Check that its disk is mounted.",
                   before.path);
  datasets::rescan_dataset_request request;
  request.id = before.id;
  request.drops_vanished = settings.deletes;
  request.allow_empty = settings.deletes && settings.allow_empty;
  request.max_wait = settings.max_wait;
  if (!settings.exclude.empty())
    request.exclude = settings.exclude;
  if (settings.delete_excluded)
    request.deletes_excluded = true;
  WEIR_AWAIT_CHECK(services.ask(run.self, service_ids::datasets, {}, request));
  WEIR_AWAIT(const auto after, await_preparation(run, before.id));
  if (after.state == dataset_state::failed)
    co_return fail(after.problem.code, after.problem.message);
  if (after.skipped > 0) {
    const auto search = [path = after.path] { return has_only_unreadable_paths(path); };
    WEIR_AWAIT(run.failure.lacks_source, run.d.pool->run(run.self, {pool_lane::file}, search));
    if (run.failure.lacks_source)
      co_return fail(errc::io, "No file of the data set's source can be read.", after.path);
  }
  const auto skipped = after.skipped == 0 ? "" : " Skipped " + std::to_string(after.skipped) + " paths.";
  const auto waiting = after.wait.has_changes() ? " " + datasets::wait_text(after.wait) : "";
  if (after.index == before.index)
    co_return "Found nothing new." + skipped + waiting;
  co_return "The data set now has " + std::to_string(after.files) + " files in " + std::to_string(after.generated)
      + " CARs, and the index /ipfs/" + after.index.text() + "." + skipped + waiting;
}

} // namespace

status run_rescan(job_run& run) {
  rescan_dataset(run).then([&run](const result<std::string>& outcome) { run.finish(outcome); });
  return {};
}

} // namespace weir::queue

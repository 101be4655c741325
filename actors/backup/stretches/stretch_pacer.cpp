#include "actors/backup/stretches/stretch_pacer.hpp"

#include "actors/collections/folder_sync/continued_files.hpp"
#include "actors/collections/sync_runs.hpp"
#include "actors/model/queue/job_schedule.hpp"
#include "actors/support/service/ask.hpp"
#include "messages/support/log.hpp"
#include "storage/import/saved_patterns.hpp"
#include "storage/records/groups/transaction_batch.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::queue {

stretch_pacer::stretch_pacer(const job_run& run, const file_settings& settings, const folder_sync::planned_file& file,
                             const stretch_progress& progress)
    : run_{run}, settings_{settings}, file_{file}, progress_{progress}, inode_{
                                                                            ::open(file.disk_path.c_str(),
                                                                                   O_PATH | O_CLOEXEC | O_NOFOLLOW)} {}

/// A path whose status cannot be read counts as the same, because the read reports the trouble of its disk.
stretch_pacer::path_state stretch_pacer::read_path_state() const {
  struct stat first {
  }, now{};
  if (::fstat(inode_.get(), &first) != 0)
    return path_state::same;
  if (::lstat(file_.disk_path.c_str(), &now) == 0)
    return now.st_dev == first.st_dev && now.st_ino == first.st_ino ? path_state::same : path_state::replaced;
  if (errno != ENOENT && errno != ENOTDIR)
    return path_state::same;
  return first.st_nlink == 0 ? path_state::deleted : path_state::moved;
}

/// An ignore file can change while the job stays the same. The next run reports one that is unreadable.
bool stretch_pacer::is_excluded(const job_settings& settings) const {
  const auto& path = file_.disk_path;
  ignore_rules rules;
  return settings.source == run_.job.settings.source && add_saved_patterns(rules, settings.exclude, settings.source)
         && rules.excludes_path(path.substr(path.find_first_not_of('/', file_.place.source_size)), false);
}

/// The trigger of a run that is due and may pass the file; empty if there is none.
result<std::string> stretch_pacer::find_passing_run(const records::reader& state, const queue_job& job,
                                                    bool is_waiting) const {
  const auto now = run_.d.world.wall();
  const bool is_requested = job.due.value != 0 && job.due <= now;
  if (progress_.added > 0 && progress_.added * max_read_per_added >= progress_.read) {
    WEIR_TRY(const auto own, state.get<queue_run>({job.owner, job.name, ~job.runs}));
    const auto next = next_scheduled_time(job.settings, own.value.started, own.value.started);
    return is_requested ? job.trigger : next && *next <= now ? "schedule" : "";
  }
  if (!is_waiting || !is_requested || job.trigger != "request")
    return std::string{};
  WEIR_TRY(const auto all, stretches::list(state));
  unix_ms newest{};
  for (const auto& each : all)
    newest = settings_.is_own(each) ? std::max(newest, each.record.created) : newest;
  WEIR_TRY(const auto runs, collections::runs_of(state, settings_.into.id));
  const auto was_idle = [newest](const sync_run& run) {
    return run.started > newest && folder_sync::has_continued_files(run);
  };
  return std::ranges::count_if(runs, was_idle) < max_idle_passes ? job.trigger : "";
}

task<nothing> stretch_pacer::check(bool is_waiting) {
  if (run_.is_stopping())
    return fail(errc::cancelled);
  const auto state = run_.d.look();
  WEIR_TRY(const auto job, find_job(*state, {run_.job.owner, run_.job.name}));
  const auto path = read_path_state();
  if (path == path_state::deleted || is_excluded(job.settings))
    return leave("retry", true, fail(errc::not_found, "The file has left the source.", file_.disk_path));
  const auto continued = fail(errc::cancelled, std::string{folder_sync::continued_file_message});
  // A file that is often replaced is still stored, if its changes need neither a further stretch nor a wait.
  const bool is_outdated = path == path_state::replaced && !progress_.is_read && (is_waiting || progress_.added > 0);
  // A moved file may still be in the source, so the run is not complete without it.
  if (job.paused || job.settings != run_.job.settings || is_outdated || path == path_state::moved)
    return leave("retry", false, continued);
  WEIR_TRY(auto trigger, progress_.is_read ? std::string{} : find_passing_run(*state, job, is_waiting));
  return trigger.empty() ? task<nothing>{nothing{}} : leave(std::move(trigger), false, continued);
}

task<nothing> stretch_pacer::leave(std::string trigger, bool is_unwanted, error outcome) {
  spdlog::info("Job {} leaves {}. {}", run_.job.name, settings_.label, outcome.message);
  const auto build = [this, trigger, is_unwanted](const records::reader& state) -> result<transaction_builder> {
    const auto is_own = [this](const stretches::stretch& each) { return settings_.is_own(each); };
    records::transaction_batch batch{state};
    WEIR_CHECK(batch.add(request_run(batch, {run_.job.owner, run_.job.name}, trigger, run_.d.world.wall())));
    if (is_unwanted)
      WEIR_CHECK(batch.add(stretches::remove_unsent(batch, is_own, clock_reading{run_.d})));
    return std::move(batch).take();
  };
  WEIR_AWAIT_CHECK(commit(build));
  co_return outcome;
}

/// Returns whether it had to wait.
task<bool> stretch_pacer::await_sample(await_stretch_room request) {
  WEIR_AWAIT(const bool has_waited, run_.d.directory->ask(run_.self, await_stretch_room::service, {}, request));
  WEIR_AWAIT_CHECK(check(has_waited));
  co_return has_waited;
}

task<nothing> stretch_pacer::await_turn(std::uint64_t stretch_size) {
  const await_stretch_room request{await_stretch_room::step::turn, stretch_size, run_.self->clock().now()};
  for (bool has_waited = true; has_waited;) {
    WEIR_AWAIT(has_waited, await_sample(request));
  }
  co_return nothing{};
}

task<nothing> stretch_pacer::await_block_room(error why, std::uint64_t size) {
  log_wait(why);
  const await_stretch_room request{await_stretch_room::step::block, 2 * size}; // its packing needs room too
  WEIR_AWAIT(const bool has_waited, await_sample(request));
  if (!has_waited)
    WEIR_AWAIT_CHECK(delay(run_.self, run_.d.commits.timer, contended_room_delay));
  co_return nothing{};
}

task<nothing> stretch_pacer::await_packing_room(error why, std::uint64_t size) {
  log_wait(why);
  const await_stretch_room request{await_stretch_room::step::packing, size};
  WEIR_AWAIT(bool has_waited, await_sample(request));
  if (!has_waited)
    WEIR_AWAIT_CHECK(delay(run_.self, run_.d.commits.timer, contended_room_delay));
  while (has_waited) {
    WEIR_AWAIT(has_waited, await_sample(request));
  }
  co_return nothing{};
}

void stretch_pacer::log_wait(const error& why) {
  if (std::exchange(logged_wait_, why.message) != why.message)
    spdlog::info("Job {} waits. {}", run_.job.name, why.message);
}

task<nothing> stretch_pacer::commit(build_transaction build) const {
  const task_promise<nothing> done;
  auto outcome = done.get_task();
  run_.d.commits.commit(run_.self, std::move(build), [done](const status& s) { done(to_result(s)); },
                        {.patient = false});
  return outcome;
}

} // namespace weir::queue

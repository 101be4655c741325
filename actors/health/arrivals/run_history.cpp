#include "actors/health/arrivals/run_history.hpp"

#include "actors/collections/folder_sync/continued_files.hpp"
#include "actors/collections/sync_runs.hpp"

#include <algorithm>
#include <utility>

namespace weir::health {

namespace {

std::uint64_t files_seen(const sync_run& run) {
  return run.outcome.files + run.outcome.unchanged;
}

/// A run that could store none of its paths has failed.
bool has_left_paths_out(const sync_run& run) {
  return collections::state_of_run(run) == "partial" && files_seen(run) > 0;
}

bool has_seen_nothing(const sync_run& run) {
  return collections::state_of_run(run) == "failed" && files_seen(run) + run.outcome.failed == 0
         && !collections::was_deletion_refused(run);
}

std::string failure_text(const sync_run& run) {
  const auto& outcome = run.outcome;
  if (run.ended.value == 0)
    return "It did not finish.";
  if (!outcome.problem.empty())
    return outcome.problem;
  return "It could store none of its " + std::to_string(outcome.failed) + " paths.";
}

/// The runs of one folder since its last complete one, newest first.
struct incomplete_runs {
  std::vector<stored<sync_run>> runs;
  bool was_complete = false;
};

std::map<std::string, incomplete_runs> incomplete_by_folder(const std::vector<stored<sync_run>>& runs) {
  std::map<std::string, incomplete_runs> folders;
  for (const auto& run : runs) {
    const auto& folder = run.value.origin.folder;
    const auto outcome = collections::state_of_run(run.value);
    const bool is_first = !folders.contains(folder);
    auto& own = folders[folder];
    if (outcome == "complete") {
      for (auto& [other, failed] : folders)
        failed.was_complete |= other.starts_with(folder);
      continue;
    }
    const bool is_superseded = std::ranges::any_of(
        folders, [&](const auto& each) { return each.second.was_complete && folder.starts_with(each.first); });
    if (!is_superseded && !(is_first && outcome == "unfinished")) // the newest may still be running
      own.runs.push_back(run);
  }
  return folders;
}

folder_history history_of_folder(const incomplete_runs& incomplete, revision last_write) {
  folder_history history;
  const bool was_stored = incomplete.was_complete || std::ranges::any_of(incomplete.runs, [](const auto& row) {
                            return has_left_paths_out(row.value);
                          });
  for (const auto& row : incomplete.runs) {
    const auto& run = row.value;
    if (has_left_paths_out(run)) {
      history.partial.push_back(run);
    } else if (run.ended.value == 0 && row.rev < last_write) {
      history.interrupted_runs += was_stored && history.partial.empty() ? 1 : 0;
    } else if (history.partial.empty() && (was_stored || row.rev > last_write)) {
      auto& failed = history.failed;
      if (failed.count == 0)
        failed = {0, 0, has_seen_nothing(run), {}, run.started, {errc::io, failure_text(run)}};
      failed.planned = ++failed.count;
      failed.since = run.started;
    }
  }
  return history;
}

/// A disk that is not mounted leaves an empty folder, whose syncs are complete. An inbox is empty for a while too.
void count_empty_runs(const std::vector<stored<sync_run>>& runs, bool has_older_files, collection_history& history) {
  std::map<std::string, bool> had_files; // for the folders whose series has ended
  for (const auto& row : runs) {
    const auto& run = row.value;
    if (had_files.contains(run.origin.folder) || collections::state_of_run(run) != "complete")
      continue;
    if (files_seen(run) > 0 || run.deletes) {
      had_files[run.origin.folder] = files_seen(run) > 0;
      continue;
    }
    auto& own = history.folders[run.origin.folder];
    ++own.empty_runs;
    own.empty_since = run.started;
  }
  for (auto& [folder, own] : history.folders)
    if (!(had_files.contains(folder) ? had_files[folder] : has_older_files))
      own.empty_runs = 0;
}

} // namespace

result<job_history> read_job_history(const records::reader& state, const queue::queue_job& job) {
  job_history history{.last_success = job.due};
  // A retry that waited while the machine was off stands in for the scheduled run of that night.
  constexpr std::int64_t min_night_ms = std::int64_t{12} * 3'600'000;
  unix_ms next_retry{}; // the start of the following run, if that was a retry which left paths out
  bool has_succeeded = false;
  const auto take = [&](const stored<queue::queue_run>& row) {
    const auto& run = row.value;
    history.partial_runs += std::exchange(next_retry, {}).value - run.finished.value >= min_night_ms ? 1 : 0;
    const bool is_success = run.state == "done" || run.left_out > 0;
    if (!has_succeeded)
      history.last_success = is_success ? run.finished : run.started;
    if (run.left_out > 0) {
      history.partial_reason = has_succeeded ? history.partial_reason : run.reason;
      if (run.trigger == "retry" || run.trigger == "source")
        next_retry = run.started;
      else
        ++history.partial_runs;
    } else if (run.state == "failed" && !has_succeeded && !queue::was_interrupted_while_advancing(run)) {
      auto& failed = history.failed;
      if (failed.count++ == 0)
        failed = {1, 0, run.lacks_source, {}, run.finished, {run.reason, run.message}};
      failed.planned += run.trigger == "schedule" || run.trigger == "request" ? 1 : 0;
      failed.since = run.started;
    }
    has_succeeded = has_succeeded || is_success;
    history.is_continued |= !has_succeeded && queue::was_interrupted_while_advancing(run);
    return run.state != "done";
  };
  WEIR_CHECK(state.each<queue::queue_run>(take, {records::encode_prefix(job.owner, job.name), {}}));
  return history;
}

result<collection_history> read_collection_history(const records::reader& state, const stored<collection>& parent) {
  std::vector<stored<sync_run>> runs;
  const auto take = [&runs](stored<sync_run> row) {
    auto& run = runs.emplace_back(std::move(row)).value;
    run.outcome = folder_sync::without_continued_files(std::move(run.outcome)); // they advance, and need no person
    const bool covers_all = run.origin.folder.empty() && collections::state_of_run(run) == "complete"
                            && (files_seen(run) > 0 || run.deletes);
    return runs.size() < collections::recent_runs && !covers_all;
  };
  WEIR_CHECK(state.each<sync_run>(take, {records::encode_prefix(parent.value.id), {}}));
  collection_history history;
  for (const auto& [folder, incomplete] : incomplete_by_folder(runs))
    history.folders[folder] = history_of_folder(incomplete, parent.rev);
  count_empty_runs(runs, runs.size() == collections::recent_runs && parent.value.size > 0, history);
  const auto seen = std::ranges::find_if(
      runs, [](const auto& row) { return collections::has_reached_end(row.value) && files_seen(row.value) > 0; });
  history.files = seen == runs.end() ? parent.value.entries : files_seen(seen->value);
  return history;
}

} // namespace weir::health

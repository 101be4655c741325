#include "node/operations/conditions/run_conditions.hpp"

#include "actors/collections/entries.hpp"
#include "actors/collections/sync_runs.hpp"
#include "actors/model/accounts/limits.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "actors/model/queue/daily_time.hpp"
#include "actors/model/queue/job_records.hpp"
#include "messages/types/accounts.hpp"
#include "messages/types/times.hpp"

#include <algorithm>

namespace weir::api {

namespace failing_runs {

/// Two are enough if they are `max_delay` apart.
constexpr std::size_t max_failed_runs = 3;

/// An account with the operator's rights counts as the operator.
result<condition> owned_condition(const records::reader& state, condition_code code, attention_item cause) {
  const bool is_local = accounts::is_operator(cause.owner);
  WEIR_TRY(const auto account, state.find<accounts::user>(cause.owner));
  const auto key = is_local ? cause.name : cause.owner.value + "/" + cause.name;
  auto made = condition::of(code, std::move(cause), key);
  made.is_users_own = !is_local && !(account && account->value.admin);
  return made;
}

/// The runs of one folder since its last complete one, newest first.
struct failures {
  std::vector<stored<sync_run>> runs;
  bool was_complete = false;
};

result<std::map<std::string, failures>> failures_by_folder(const records::reader& state, const collection_id& id) {
  std::map<std::string, failures> folders;
  std::size_t visited = 0;
  const auto take = [&](stored<sync_run> run) {
    const auto folder = run.value.origin.folder;
    const auto outcome = collections::state_of_run(run.value);
    const bool is_first = !folders.contains(folder);
    auto& own = folders[folder];
    if (outcome == "complete") {
      for (auto& [other, failed] : folders)
        failed.was_complete |= other.starts_with(folder);
      return !folder.empty() && ++visited < collections::recent_runs;
    }
    const bool is_superseded = std::ranges::any_of(
        folders, [&](const auto& each) { return each.second.was_complete && folder.starts_with(each.first); });
    if (!is_superseded && !(is_first && outcome == "unfinished")) // the newest may still be running
      own.runs.push_back(std::move(run));
    return ++visited < collections::recent_runs;
  };
  WEIR_CHECK(state.each<sync_run>(take, {records::encode_prefix(id), {}}));
  return folders;
}

/// A first upload can take many runs. One that stopped early does not count if the collection has changed since.
bool keeps_failing(const failures& failed, revision last_write) {
  std::vector<unix_ms> starts;
  for (const auto& run : failed.runs)
    if (failed.was_complete || run.rev > last_write || collections::state_of_run(run.value) == "partial")
      starts.push_back(run.value.started);
  return starts.size() >= max_failed_runs
         || (starts.size() > 1 && starts.front().value - starts.back().value >= max_delay_ms);
}

std::string failure_text(const sync_run& run) {
  const auto& outcome = run.outcome;
  if (run.ended.value == 0)
    return "did not finish.";
  if (!outcome.problem.empty())
    return "stopped early: " + outcome.problem;
  return "could not store " + std::to_string(outcome.failed) + (outcome.failed == 1 ? " path." : " paths.");
}

/// The complete runs of one folder that have found no files since one that found some.
struct empty_runs {
  std::size_t count = 0;
  unix_ms since;
  bool is_decided = false, had_files = false;
};

/// A disk that is not mounted leaves an empty folder, whose syncs are complete. An inbox is empty for a while too.
status add_empty_source(const records::reader& state, const collection& c, std::vector<condition>& found) {
  std::map<std::string, empty_runs> folders;
  std::size_t visited = 0;
  const auto take = [&](const stored<sync_run>& each) {
    const auto& run = each.value;
    auto& own = folders[run.origin.folder];
    if (!own.is_decided && collections::state_of_run(run) == "complete") {
      own.had_files = run.outcome.files + run.outcome.unchanged > 0;
      own.is_decided = own.had_files || run.deletes;
      if (!own.is_decided) {
        ++own.count;
        own.since = run.started;
      }
    }
    return ++visited < collections::recent_runs && !(own.is_decided && run.origin.folder.empty());
  };
  WEIR_CHECK(state.each<sync_run>(take, {records::encode_prefix(c.id), {}}));
  const bool has_older_files = visited == collections::recent_runs && c.size > 0;
  for (const auto& [folder, runs] : folders) {
    if (runs.count < 2 || !(runs.is_decided ? runs.had_files : has_older_files))
      continue;
    const problem why{errc::not_found, "The last " + std::to_string(runs.count)
                                           + " syncs found no files in a source that had some before."};
    WEIR_TRY(auto made, owned_condition(state, condition_code::sync_failing,
                                        {{"collection", c.id.value, c.name, c.owner, why, "weir collection ls"}, 1}));
    made.id += ":empty";
    made.remedy = "Mount the disk of the source. If the folder is meant to be empty, mute this condition.";
    made.since = runs.since;
    made.collection = c.name;
    made.is_pending = true;
    made.ageing = ageing::calendar;
    found.push_back(std::move(made));
  }
  return {};
}

status add_failing_sync(const records::reader& state, const stored<collection>& parent, std::vector<condition>& found) {
  const auto& c = parent.value;
  WEIR_CHECK(add_empty_source(state, c, found));
  WEIR_TRY(const auto folders, failures_by_folder(state, c.id));
  for (const auto& [folder, failed] : folders) {
    if (!keeps_failing(failed, parent.rev))
      continue;
    const auto& last = failed.runs.front().value;
    const problem why{errc::io, std::to_string(failed.runs.size()) + " syncs in a row were not complete. The last one "
                                    + failure_text(last)};
    WEIR_TRY(auto made, owned_condition(state, condition_code::sync_failing,
                                        {{"collection", c.id.value, c.name, c.owner, why, "weir collection ls"}, 1}));
    made.since = failed.runs.back().value.started;
    made.collection = c.name;
    made.bytes = last.outcome.failed;
    found.push_back(std::move(made));
  }
  return {};
}

result<condition> job_condition(const records::reader& state, condition_code code, const queue::queue_job& job,
                                problem why) {
  const auto& owner = job.by_operator ? queue::node_owner : job.owner;
  WEIR_TRY(auto made,
           owned_condition(state, code,
                           {{"job", job.name, job.name, owner, std::move(why), "weir queue log " + job.name}, 1}));
  if (job.settings.kind == "folder")
    made.collection = job.settings.target;
  return made;
}

/// The time of the newest complete run, or else of the oldest that is kept.
result<unix_ms> last_success(const records::reader& state, const queue::queue_job& job) {
  unix_ms time = job.due;
  const auto take = [&time](const stored<queue::queue_run>& run) {
    time = run.value.state == "done" ? run.value.finished : run.value.started;
    return run.value.state != "done";
  };
  WEIR_CHECK(state.each<queue::queue_run>(take, {records::encode_prefix(job.owner, job.name), {}}));
  return time;
}

/// A pause is the operator's choice, so it is only a warning. Otherwise the job gets `max_delay` of running time.
status add_overdue_job(const records::reader& state, const queue::queue_job& job, unix_ms now,
                       std::vector<condition>& found) {
  WEIR_TRY(const auto last, last_success(state, job));
  const auto interval = job.settings.at.empty() ? job.settings.every : queue::seconds_per_day;
  const auto late = now.value - last.value - static_cast<std::int64_t>(interval) * 1000;
  if (last.value == 0 || late <= (job.paused ? max_delay_ms : 0))
    return {};
  const problem why{errc::timeout, "The collection " + job.settings.target + " has had no complete run since "
                                       + time_text(last.value / 1000) + (job.paused ? ". Its job is paused." : ".")};
  WEIR_TRY(auto made, job_condition(state, condition_code::sync_overdue, job, why));
  if (job.paused) {
    made.severity = severity::warning;
  } else {
    made.is_pending = true;
    made.ageing = ageing::running_time;
    made.progress = static_cast<std::uint64_t>(last.value);
    WEIR_TRY(const auto target, collections::find_by_name(state, job.owner, job.settings.target));
    WEIR_TRY(const auto row, state.find<collection>(target.value_or(collection{}).id));
    made.progress += job.running && row ? row->rev.value : 0; // a long run advances while it stores files
  }
  found.push_back(std::move(made));
  return {};
}

} // namespace failing_runs

result<std::vector<condition>> find_blocked_replications(const records::reader& state) {
  using enum replication_state;
  std::vector<condition> found;
  WEIR_TRY(const auto all, state.list<replication>());
  for (const auto& each : all) {
    const auto& r = each.value;
    const bool is_paused = r.state == paused && (r.total == 0 || r.completed < r.total);
    const bool is_idle = r.state == active && r.problem.any() && r.pending_deals == 0;
    if (r.single_deal || !(is_paused || is_idle || r.state == failed))
      continue;
    const auto why =
        is_paused ? problem{errc::precondition, "The replication is paused, and lacks copies."} : r.problem;
    WEIR_TRY(auto made, failing_runs::owned_condition(state, condition_code::data_blocked,
                                                      {{"replication", r.id, r.id, r.owner, why, "weir rep list"}, 1}));
    made.remedy = is_idle ? "Do what the message says. `weir rep status " + r.id + "` has the details."
                          : "Remove the cause, if there is one, and run `weir rep resume " + r.id + "`.";
    made.progress = r.active_deals;
    WEIR_TRY(const auto set, state.find<dataset>(r.dataset));
    const bool may_pass = is_idle && !(set && set->value.state == dataset_state::failed);
    made.is_pending = may_pass;
    made.ageing = is_paused ? ageing::none : may_pass ? ageing::running_time : ageing::calendar;
    found.push_back(std::move(made));
  }
  return found;
}

result<std::vector<condition>> find_held_deletions(const records::reader& state, unix_ms now, epoch head) {
  constexpr epoch_delta warning_age = 14 * epochs_per_day; // a plain file can wait a week for the catalog
  std::vector<condition> found;
  WEIR_TRY(const auto all, collections::oldest_held_deletions(state));
  for (const auto& oldest : all) {
    const auto age = std::max<epoch_delta>((now.value - oldest.time.value) / 1000 / epoch_seconds,
                                           oldest.at == no_epoch ? 0 : head - oldest.at);
    WEIR_TRY(const auto parent, state.find<collection>(oldest.removed.entry.collection));
    if (age < max_delay || !parent)
      continue;
    const auto& c = parent->value;
    const problem why{errc::precondition, "The deletion of " + oldest.removed.entry.path + " is held back. "
                                              + collections::hold_reason(oldest)};
    WEIR_TRY(auto made,
             failing_runs::owned_condition(state, condition_code::deletion_held,
                                           {{"collection", c.id.value, c.name, c.owner, why, "weir store held"}, 1}));
    made.since = oldest.time;
    made.collection = c.name;
    if (age >= warning_age)
      made.severity = severity::warning;
    if (!accounts::is_operator(c.owner))
      made.remedy = "`weir status COLLECTION` shows why. To give up the copies all the same, the operator can run "
                    "`weir store release "
                    + c.id.value + "`.";
    found.push_back(std::move(made));
  }
  return found;
}

result<std::vector<condition>> find_failing_runs(const records::reader& state, unix_ms now) {
  using namespace failing_runs;
  std::vector<condition> found;
  std::set<std::pair<owner_id, std::string>> reported;
  WEIR_TRY(const auto jobs, queue::list_jobs(state, std::nullopt));
  for (const auto& job : jobs) {
    const bool is_folder = job.settings.kind == "folder";
    WEIR_TRY(const auto run, job.runs == 0 ? std::optional<queue::queue_run>{} : queue::lasting_failure(state, job));
    if (run) {
      WEIR_TRY(found.emplace_back(), job_condition(state, condition_code::job_failing, job,
                                                   {errc::io, "The job keeps failing. " + run->message}));
      if (is_folder)
        found.back().remedy +=
            " `weir status COLLECTION` lists the paths that failed. To leave them out, give --exclude "
            "to the command that saved the job.";
    } else if (is_folder && (job.settings.every != 0 || !job.settings.at.empty())) {
      WEIR_CHECK(add_overdue_job(state, job, now, found));
    }
    if (is_folder && (run || job.paused))
      reported.emplace(job.owner, job.settings.target);
  }
  status outcome;
  WEIR_CHECK(state.each<collection>([&](const stored<collection>& c) {
    if (!reported.contains({c.value.owner, c.value.name}))
      outcome = add_failing_sync(state, c, found);
    return outcome.ok();
  }));
  if (!outcome)
    return outcome.error();
  return found;
}

} // namespace weir::api

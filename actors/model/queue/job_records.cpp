#include "actors/model/queue/job_records.hpp"

#include "actors/model/contents/wrong_clock.hpp"
#include "actors/model/queue/daily_time.hpp"
#include "actors/model/queue/job_kinds.hpp"
#include "actors/model/queue/job_schedule.hpp"
#include "actors/support/or_if_absent.hpp"
#include "messages/support/retry.hpp"
#include "messages/types/text.hpp"
#include "storage/import/saved_patterns.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/groups/transaction_batch.hpp"

#include <algorithm>

namespace weir::queue {

using records::fact;

namespace {

constexpr retry_policy run_retries{std::chrono::seconds{1}, std::chrono::days{4}};
constexpr std::int64_t source_retry_ms = 3'600'000;

queue_job built_in_job(const std::string& kind) {
  return {node_owner, kind, "built-in", {.kind = kind}, true};
}

bool is_built_in(const job_key& key) {
  return std::get<0>(key) == node_owner && find_job_kind(std::get<1>(key)).is_built_in;
}

status write_job(const records::reader& state, const queue_job& job, transaction_builder& t) {
  WEIR_TRY(const auto before, state.find<queue_job>({job.owner, job.name}));
  before ? t.update(*before, job) : t.create(job);
  return {};
}

/// Keeps an earlier time.
void make_due(queue_job& job, std::int64_t at_ms, const std::string& trigger) {
  if (job.due.value == 0 || at_ms < job.due.value) {
    job.due = unix_ms{at_ms};
    job.trigger = trigger;
  }
}

/// A time of day that has passed since `since` is due at once.
void schedule_next(queue_job& job, unix_ms now, unix_ms since) {
  if (const auto next = next_scheduled_time(job.settings, now, since))
    make_due(job, next->value, "schedule");
}

/// The longest time from the event that sets the job's due time to that time.
std::int64_t max_lead_ms(const queue_job& job) {
  constexpr std::int64_t longest_day_s = seconds_per_day + 3600; // when summer time ends
  if (job.trigger == "schedule")
    return 1000 * (job.settings.at.empty() ? static_cast<std::int64_t>(job.settings.every) : longest_day_s);
  if (job.trigger == "retry")
    return run_retries.delay_after(2 * std::max(job.failures, 1U) - 1).count();
  return job.trigger == "source" ? source_retry_ms : 0;
}

bool takes_setting(const job_kind& kind, std::string_view name) {
  return std::ranges::count(split_views(kind.settings, ' '), name) > 0;
}

status check_kind_settings(const job_kind& kind, const job_settings& s) {
  for (const auto& [name, given] : {std::pair{"source", !s.source.empty()},
                                    {"target", !s.target.empty()},
                                    {"keep", s.keep != 0},
                                    {"olderThan", s.older_than != 0},
                                    {"minSize", s.min_size != 0},
                                    {"repair", s.repair},
                                    {"exclude", !s.exclude.empty()},
                                    {"delete", s.deletes},
                                    {"deleteExcluded", s.delete_excluded},
                                    {"excludeCaches", s.exclude_caches},
                                    {"oneFileSystem", s.one_file_system},
                                    {"noWatch", s.no_watch},
                                    {"ignoreCtime", s.ignore_ctime},
                                    {"allowEmpty", s.allow_empty},
                                    {"maxWait", s.max_wait != job_settings::default_max_wait && s.max_wait != 0},
                                    {"expectEvery", s.expect_every.is_stated()}})
    if (given && !takes_setting(kind, name))
      return fail(errc::invalid_argument, "A job of the kind " + s.kind + " has no setting `" + name + "`.");
  if (s.max_wait > std::uint64_t{365} * 24 * 3600 || (s.max_wait != 0 && s.max_wait < 3600))
    return fail(errc::invalid_argument, "`maxWait` must be 0, or between 1h and 365d. Give a unit, as in 14d.",
                std::to_string(s.max_wait));
  if (s.delete_excluded && !s.deletes)
    return fail(errc::invalid_argument, "`deleteExcluded` needs `delete`.");
  if (takes_setting(kind, "source") && s.source.empty())
    return fail(errc::invalid_argument, "A job of the kind " + s.kind + " needs `source`.");
  if (s.kind == "folder" && (!s.source.starts_with('/') || s.target.empty()))
    return fail(errc::invalid_argument,
                "A folder job needs an absolute path as `source`, and a collection as `target`.");
  if (s.kind == "rescan" && s.on.starts_with("dataset."))
    return fail(errc::invalid_argument, "A rescan job cannot run on an event of data sets, because it causes them.",
                s.on);
  if (s.kind == "backup" && !s.target.empty() && !s.target.starts_with('/'))
    return fail(errc::invalid_argument, "`target` must be an absolute path.", s.target);
  return check_saved_patterns(s.exclude);
}

/// Adds the alert if `t`, which ends a run, makes the job's failure a lasting one, and its end likewise.
result<transaction_builder> with_failure_alert(const records::reader& state, const queue_job& job,
                                               transaction_builder t) {
  records::transaction_batch batch{state};
  batch.add(std::move(t));
  WEIR_TRY(const auto before, lasting_failure(state, job));
  WEIR_TRY(const auto after, lasting_failure(batch, job));
  auto joined = std::move(batch).take();
  const auto cause = fact("cause", std::string{"job-failing"});
  if (after && !before)
    joined.say(event_kind::risk_raised, "job/" + job.name, job.owner, {cause, fact("message", after->message)});
  if (before && !after)
    joined.say(event_kind::risk_cleared, "job/" + job.name, job.owner, {cause});
  return joined;
}

} // namespace

result<transaction_builder> changed_job(const records::reader& state, const queue_job& job) {
  transaction_builder t;
  WEIR_CHECK(write_job(state, job, t));
  t.say(event_kind::queue_changed, job.name, job.owner, {fact("kind", job.settings.kind)});
  return t;
}

status check_job(const queue_job& job) {
  constexpr std::uint64_t max_seconds = 3650ULL * 24 * 3600, min_user_interval = 60;
  const auto& s = job.settings;
  if (job.name.empty() || job.name.size() > 64
      || job.name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos)
    return fail(errc::invalid_argument, "A job's name must have 1 to 64 of a-z, 0-9 and -.", job.name.substr(0, 100));
  const auto kind = find_job_kind(s.kind);
  if (kind.name.empty())
    return fail(errc::invalid_argument, "`kind` must be gc, check, backup, offload, pin, folder or rescan.",
                s.kind.substr(0, 100));
  if (!job.by_operator && !kind.is_for_users)
    return fail(errc::forbidden, "Only the operator may have a job of this kind.", s.kind);
  if (is_built_in({job.owner, job.name}) && s.kind != job.name)
    return fail(errc::invalid_argument, "The kind of a built-in job cannot be changed.", job.name);
  if (s.every > max_seconds || s.older_than > max_seconds || s.retries > 10 || s.keep > 1000 || s.source.size() > 1024
      || s.target.size() > 1024)
    return fail(errc::invalid_argument,
                "The limits are 10 years for durations, 10 for `retries`, 1000 for `keep` and 1024 bytes for texts.");
  if (!job.by_operator && s.every != 0 && s.every < min_user_interval)
    return fail(errc::invalid_argument, "`every` must be at least one minute.");
  if (!s.at.empty())
    WEIR_CHECK(parse_time_of_day(s.at));
  if (!s.at.empty() && s.every != 0 && s.every != seconds_per_day)
    return fail(errc::invalid_argument, "A job with `at` runs daily. Leave `every` out.");
  if (!s.on.empty() && (!event_kind_from_name(s.on) || s.on.starts_with("queue.")))
    return fail(errc::invalid_argument, "`on` must be the name of an event, other than those of the queue itself.",
                s.on.substr(0, 100));
  return check_kind_settings(kind, s);
}

result<queue_job> find_job(const records::reader& state, const job_key& key) {
  WEIR_TRY(auto found, state.find<queue_job>(key));
  if (found)
    return std::move(found->value);
  if (is_built_in(key))
    return built_in_job(std::get<1>(key));
  return fail(errc::not_found, "There is no such job.", std::get<1>(key));
}

result<std::vector<queue_job>> list_jobs(const records::reader& state, const std::optional<owner_id>& owner) {
  std::vector<queue_job> jobs;
  WEIR_CHECK(state.each<queue_job>([&](stored<queue_job> job) { jobs.push_back(std::move(job.value)); },
                                   {owner ? records::encode_prefix(*owner) : "", {}}));
  for (const auto& kind : job_kinds)
    if (const std::string name{kind.name};
        kind.is_built_in && owner.value_or(node_owner) == node_owner && !state.get<queue_job>({node_owner, name}))
      jobs.push_back(built_in_job(name));
  std::ranges::sort(jobs, {}, records::table_of<queue_job>::key);
  return jobs;
}

result<std::vector<queue_run>> runs_of(const records::reader& state, const job_key& key, std::size_t limit) {
  std::vector<queue_run> runs;
  auto take = [&](stored<queue_run> run) {
    runs.push_back(std::move(run.value));
    return runs.size() < limit;
  };
  WEIR_CHECK(state.each<queue_run>(take, {records::encode_prefix(std::get<0>(key), std::get<1>(key)), {}}));
  return runs;
}

result<std::optional<queue_run>> lasting_failure(const records::reader& state, const queue_job& job) {
  const std::size_t needed = std::min(job.settings.retries, 3U) + 1;
  std::vector<queue_run> failed;
  const auto take = [&](const stored<queue_run>& run) {
    if (run.value.state == "failed" && !was_interrupted_while_advancing(run.value))
      failed.push_back(run.value);
    return run.value.state != "done" && failed.size() < needed;
  };
  WEIR_CHECK(state.each<queue_run>(take, {records::encode_prefix(job.owner, job.name), {}}));
  return failed.size() == needed && !job.paused ? std::optional{std::move(failed.front())} : std::nullopt;
}

result<transaction_builder> put_job(const records::reader& state, const queue_job& wanted, unix_ms now) {
  WEIR_CHECK(check_job(wanted));
  const auto known = find_job(state, {wanted.owner, wanted.name});
  WEIR_TRY(const auto others, list_jobs(state, wanted.owner));
  if (!known && others.size() >= max_jobs_per_owner)
    return fail(errc::too_large, "The owner has too many jobs. Remove one first.", {},
                std::to_string(max_jobs_per_owner));
  WEIR_TRY(auto job, or_if_absent(known, {wanted.owner, wanted.name}));
  const auto origin = is_built_in({job.owner, job.name}) && wanted.origin == "api" ? "built-in" : wanted.origin;
  auto settings = wanted.settings;
  // Earlier releases read only H:MM and HH:MM, so other forms are stored as HH:MM.
  if (const auto minutes = parse_time_of_day(settings.at);
      minutes && settings.at.find_first_not_of("0123456789:") != std::string::npos)
    settings.at = time_of_day_text(*minutes);
  if (job.settings == settings && job.origin == origin && job.forces_deletions == wanted.forces_deletions)
    return transaction_builder{};
  const bool new_source = job.settings.source != wanted.settings.source;
  if (new_source)
    job.versions.clear();
  job.origin = origin;
  job.settings = std::move(settings);
  job.by_operator = wanted.by_operator;
  job.forces_deletions = wanted.forces_deletions;
  job.seen = state.at();
  job.failures = 0;
  if (job.trigger == "schedule")
    job.due = {};
  if (new_source && !job.settings.source.empty())
    make_due(job, now.value, "request");
  schedule_next(job, now, now);
  return changed_job(state, job);
}

result<transaction_builder> set_paused(const records::reader& state, const job_key& key, bool paused) {
  WEIR_TRY(auto job, find_job(state, key));
  return std::exchange(job.paused, paused) == paused ? transaction_builder{} : changed_job(state, job);
}

result<transaction_builder> request_run(const records::reader& state, const job_key& key, const std::string& trigger,
                                        unix_ms now) {
  WEIR_TRY(auto job, find_job(state, key));
  if (trigger == "request" && (job.trigger == "retry" || job.trigger == "source"))
    job.due = {}; // a requested run counts for the conditions, and a retry does not
  if (job.due.value != 0 && job.due <= now)
    return transaction_builder{};
  make_due(job, now.value, trigger);
  return changed_job(state, job);
}

bool is_due_too_late(const queue_job& job, unix_ms now) {
  return job.due.value > now.value + max_lead_ms(job) + clock_reading::tolerance_ms;
}

result<transaction_builder> correct_due_time(const records::reader& state, const job_key& key,
                                             const clock_reading& now) {
  WEIR_TRY(auto job, find_job(state, key));
  WEIR_TRY(const auto runs, runs_of(state, key));
  std::vector times{unix_ms{job.due.value - max_lead_ms(job)}};
  if (times.front() <= first_future_time(now))
    return transaction_builder{};
  std::ranges::transform(runs, std::back_inserter(times), &queue_run::started);
  if (!was_clock_ahead(times, now))
    return transaction_builder{};
  job.due = now.time;
  return changed_job(state, job);
}

result<transaction_builder> start_run(const records::reader& state, const job_key& key, unix_ms now) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<queue_job>(key));
  if (!before || before->value.running || before->value.paused || before->value.due.value == 0
      || before->value.due > now)
    return t;
  auto job = before->value;
  const queue_run run{job.owner, job.name, ++job.runs, std::exchange(job.trigger, {}), "running", now};
  job.due = {};
  job.running = true;
  job.seen = state.at();
  t.update(*before, job).put(run);
  if (run.number > kept_runs)
    t.erase(queue_run{job.owner, job.name, run.number - kept_runs});
  t.say(event_kind::queue_started, job.name, job.owner, {fact("run", run.number), fact("trigger", run.trigger)});
  return t;
}

result<transaction_builder> finish_run(const records::reader& state, const job_key& key, std::uint64_t number,
                                       const std::string& outcome, const std::string& message, unix_ms now,
                                       const run_failure& failure) {
  constexpr std::size_t max_message = 2000;
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<queue_job>(key));
  if (!before || !before->value.running || before->value.runs != number)
    return t;
  auto job = before->value;
  WEIR_TRY(auto run, state.get<queue_run>({job.owner, job.name, ~number}));
  run.value.state = outcome;
  run.value.finished = now;
  run.value.message = message.substr(0, max_message);
  run.value.reason = failure.reason;
  run.value.lacks_source = failure.lacks_source;
  run.value.left_out = failure.left_out;
  job.running = false;
  job.failures = outcome == "failed" && run.value.trigger == "retry" ? job.failures + 1 : outcome == "failed" ? 1 : 0;
  if (job.forces_deletions && outcome == "done") // both are for one run of a backup
    job.forces_deletions = job.settings.allow_empty = false;
  if (failure.lacks_source)
    make_due(job, now.value + source_retry_ms, "source");
  const bool may_retry = job.failures > 0 && !(failure.lacks_source && run.value.trigger == "source");
  if (may_retry && job.failures <= job.settings.retries) // every second delay: 1 s, 4 s, 16 s and so on
    make_due(job, now.value + run_retries.delay_after(2 * job.failures - 1).count(), "retry");
  schedule_next(job, now, outcome == "cancelled" ? now : run.value.started); // the machine may have slept meanwhile
  t.update(*before, job).put(run.value);
  t.say(outcome == "done"     ? event_kind::queue_done
        : outcome == "failed" ? event_kind::queue_failed
                              : event_kind::queue_cancelled,
        job.name, job.owner, {fact("run", number), fact("message", run.value.message)});
  return with_failure_alert(state, job, std::move(t));
}

result<transaction_builder> remove_job(const records::reader& state, const job_key& key) {
  transaction_builder t;
  WEIR_TRY(const auto job, state.find<queue_job>(key));
  WEIR_TRY(const auto runs, runs_of(state, key));
  for (const auto& run : runs)
    t.erase(run);
  if (job)
    t.remove(*job).say(event_kind::queue_changed, job->value.name, job->value.owner, {fact("removed", true)});
  return t;
}

result<transaction_builder> apply_configuration(const records::reader& state, const std::vector<queue_job>& configured,
                                                unix_ms now) {
  records::transaction_batch batch{state};
  WEIR_TRY(const auto jobs, list_jobs(state, node_owner));
  for (const auto& job : jobs)
    if (job.origin == "config" && std::ranges::count(configured, job.name, &queue_job::name) == 0)
      WEIR_CHECK(batch.add(remove_job(batch, {job.owner, job.name})));
  for (const auto& job : configured)
    WEIR_CHECK(batch.add(put_job(batch, job, now)));
  return std::move(batch).take();
}

} // namespace weir::queue

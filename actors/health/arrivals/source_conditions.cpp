#include "actors/health/arrivals/source_conditions.hpp"

#include "actors/collections/entries.hpp"
#include "actors/health/arrivals/lasting_paths.hpp"
#include "actors/health/arrivals/run_history.hpp"
#include "actors/health/conditions/owned_condition.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/queue/daily_time.hpp"
#include "messages/types/times.hpp"

#include <algorithm>
#include <set>

namespace weir::health {

namespace source_rules {

using enum condition_code;

constexpr std::size_t max_failed_runs = 3, max_absent_runs = 4;
/// A daily source has then missed three days, and one that rests at weekends is back.
constexpr std::int64_t max_silence_ms = max_delay_ms + ms_per_day;
/// Refusals of one night have not gone on.
constexpr std::int64_t min_refusal_span_ms = 36 * ms_per_hour;
/// A job without its source is tried every hour, so after this long the machine was off.
constexpr std::int64_t max_attempt_gap_ms = 2 * ms_per_hour;

std::string date_text(unix_ms time) {
  return time_text(time.value / 1000);
}

std::string paths_text(std::uint64_t count) {
  return std::to_string(count) + (count == 1 ? " path" : " paths");
}

/// A run starts late after a night in which the machine was off, and takes some time.
std::int64_t allowed_silence_ms(const arrival_rhythm& rhythm) {
  const auto stated = rhythm.seconds * 1000;
  return stated + std::min(stated / 4, 12 * ms_per_hour);
}

bool came_on_most_days(const arrival_record& record) {
  return record.days.size() == arrival_record::regular_days
         && record.days.back().ms_since(record.days.front()) < 7 * ms_per_day;
}

/// A job with the history of its runs.
struct feeding_job {
  queue::queue_job job;
  job_history history;

  /// 0 without a schedule.
  std::int64_t interval_s() const {
    return static_cast<std::int64_t>(job.settings.at.empty() ? job.settings.every : queue::seconds_per_day);
  }
  bool has_schedule() const { return interval_s() != 0; }
};

/// A collection or a data set, and what is expected of it.
struct source {
  std::string key;
  attention_item subject;
  arrival_rhythm rhythm{};
  std::uint64_t files = 0;
  std::vector<feeding_job> jobs{};
  unix_ms job_removed_at{};
};

std::string absence_remedy(const source& s, bool is_of_job) {
  return std::string{"Connect or mount the source, and make it readable. If it is often away for so long, "}
         + (s.subject.kind == "collection" ? "run `weir collection set COLLECTION --expect-every DURATION`."
                                           : "repeat the job's `weir queue set` with `--expect-every DURATION`.")
         + (is_of_job ? " If it is gone for good, run `weir queue rm JOB`." : "");
}

class source_judge {
public:
  source_judge(const records::reader& state, const arrival_records& arrivals, const calendar_time& now)
      : state_{state}, arrivals_{arrivals}, now_{now} {}

  result<source_findings> run() && {
    WEIR_CHECK(read_jobs());
    WEIR_TRY(const auto all_collections, state_.list<collection>());
    for (const auto& each : all_collections)
      WEIR_CHECK(judge_collection(each));
    WEIR_TRY(const auto all_datasets, state_.list<dataset>());
    for (const auto& each : all_datasets)
      if (each.value.state != dataset_state::removed)
        WEIR_CHECK(judge_dataset(each.value));
    for (auto& [key, jobs] : jobs_) // those that have no source, or whose source does not exist
      WEIR_CHECK(judge_jobs({.jobs = std::move(jobs)}));
    WEIR_CHECK(judge_other_records());
    return std::move(found_);
  }

private:
  result<std::string> key_of_source(const queue::queue_job& job) const {
    if (job.settings.kind == "rescan") {
      const auto set = datasets::find_dataset(state_, job.settings.source);
      return set ? source_key(dataset_source, set->value.id) : std::string{};
    }
    if (job.settings.kind != "folder")
      return std::string{};
    WEIR_TRY(const auto target, collections::find_by_name(state_, job.owner, job.settings.target));
    return target ? source_key(collection_source, target->id.value) : std::string{};
  }

  status read_jobs() {
    WEIR_TRY(const auto jobs, queue::list_jobs(state_, std::nullopt));
    for (const auto& job : jobs) {
      WEIR_TRY(const auto key, key_of_source(job));
      WEIR_TRY(auto history, read_job_history(state_, job));
      jobs_[key].push_back({job, std::move(history)});
    }
    return {};
  }

  /// The rhythm of a collection outranks those of its jobs.
  source open_source(std::string key, attention_item subject, arrival_rhythm rhythm) {
    source made{std::move(key), std::move(subject), rhythm};
    if (auto own = jobs_.extract(made.key)) {
      made.jobs = std::move(own.mapped());
      found_.sources.of_jobs.push_back(made.key);
    } else if (const auto known = arrivals_.find(made.key); known != arrivals_.end()) {
      made.job_removed_at = known->second.has_job ? now_.wall : known->second.job_removed_at;
      if (known->second.has_job)
        found_.sources.of_removed_jobs.push_back(made.key);
    }
    for (const auto& each : made.jobs)
      made.rhythm = made.rhythm.is_stated() ? made.rhythm : each.job.settings.expect_every;
    if (made.rhythm.seconds > 0 && !made.jobs.empty()) { // a job that keeps its schedule is no breach
      const auto most_frequent = std::ranges::min_element(made.jobs, {}, &feeding_job::interval_s);
      made.rhythm.seconds = std::max(made.rhythm.seconds, most_frequent->interval_s());
    }
    seen_.insert(made.key);
    return made;
  }

  /// The result is valid until the next call.
  result<condition*> add(condition_code code, attention_item subject, problem why, std::uint64_t count = 1) {
    subject.problem = std::move(why);
    subject.count = std::max<std::uint64_t>(count, 1);
    WEIR_TRY(auto made, owned_condition(state_, code, std::move(subject)));
    made.collection = made.kind == "collection" ? made.name : "";
    return &found_.conditions.emplace_back(std::move(made));
  }

  result<condition*> add(condition_code code, const queue::queue_job& job, problem why, std::uint64_t count = 1) {
    const auto& owner = job.by_operator ? queue::node_owner : job.owner;
    const attention_item subject{{"job", job.name, job.name, owner, {}, "weir queue log " + job.name}};
    WEIR_TRY(auto* made, add(code, subject, std::move(why), count));
    made->collection = job.settings.kind == "folder" ? job.settings.target : "";
    return made;
  }

  /// A notice at first. Without a stated rhythm, the failure `code` follows after four planned runs, or after three
  /// days if `may_age`. With one, its breach is the alarm.
  template <class Subject>
  status judge_absence(const source& s, const Subject& subject, condition_code code, const failed_runs& failed,
                       bool may_age) {
    const auto text = "The source has been absent since " + date_text(failed.since) + ". " + failed.why.message;
    WEIR_TRY(auto* notice, add(source_absent, subject, {errc::not_found, text}, s.files));
    notice->since = failed.since;
    notice->progress = static_cast<std::uint64_t>(failed.since.value);
    if (s.rhythm.is_stated())
      return {};
    WEIR_TRY(auto* made, add(code, subject, {errc::io, text}, s.files));
    made->since = failed.since;
    made->progress = static_cast<std::uint64_t>(failed.since.value); // a later absence is another one
    made->remedy = absence_remedy(s, code == job_failing);
    made->is_pending = failed.planned < max_absent_runs;
    made->ageing = made->is_pending && may_age ? ageing::calendar : ageing::none;
    return {};
  }

  /// Whether the job is about to make up for a time in which the machine was off.
  bool is_catching_up(const queue::queue_job& job, unix_ms last_attempt) const {
    const bool is_due = job.running || (job.due.value != 0 && job.due <= now_.wall);
    return !job.paused && is_due && now_.wall.value - last_attempt.value > max_attempt_gap_ms;
  }

  status judge_jobs(const source& s) {
    for (const auto& [job, history] : s.jobs) {
      const auto& failed = history.failed;
      WEIR_TRY(const auto lasting, queue::lasting_failure(state_, job));
      if (failed.lacks_source && !job.paused) {
        WEIR_CHECK(judge_absence(s, job, job_failing, failed, !is_catching_up(job, failed.last)));
      } else if (lasting && failed.count > std::min(job.settings.retries, 3U)) { // partial runs do not count
        WEIR_TRY(auto* made, add(job_failing, job, {errc::io, "The job keeps failing. " + lasting->message}, s.files));
        made->reason = failed.why.code;
      } else if (job.settings.kind == "folder" || job.settings.kind == "rescan") {
        WEIR_CHECK(judge_schedule(s, {job, history}));
      }
    }
    return {};
  }

  /// A pause is the operator's choice, so it is only a warning. Otherwise the job gets `max_delay` of running time.
  status judge_schedule(const source& s, const feeding_job& feeding) {
    const auto& job = feeding.job;
    const auto last = feeding.history.last_success;
    const auto interval_ms = feeding.interval_s() * 1000;
    if (!feeding.has_schedule() || last.value == 0 || (!job.paused && now_.wall.value - last.value <= interval_ms))
      return {};
    const auto what =
        job.settings.kind == "folder" ? "The collection " + job.settings.target : "The data set " + s.subject.name;
    const problem why{errc::timeout, what + " has had no complete run since " + date_text(last)
                                         + (job.paused ? ". Its job is paused." : ".")};
    WEIR_TRY(auto* made, add(sync_overdue, job, why, s.files));
    if (job.paused) {
      made->since = last;
      made->is_pending = true;
      made->ageing = ageing::calendar;
      made->delay_ms = interval_ms + max_delay_ms;
      made->aged_severity = severity::warning;
      return {};
    }
    made->is_pending = true;
    made->ageing = ageing::running_time;
    made->progress = static_cast<std::uint64_t>(last.value);
    if (const auto known = arrivals_.find(s.key); job.running && known != arrivals_.end())
      made->progress += known->second.written_at.value; // a long run advances while it stores files
    return {};
  }

  /// Two failed syncs are enough if they are `max_delay` apart. One with a missing source can be a typing error.
  status judge_failed_syncs(const source& s, const failed_runs& failed) {
    if (failed.lacks_source && failed.count == 1 && now_.wall.value - failed.last.value >= max_delay_ms)
      return {};
    if (failed.lacks_source)
      return judge_absence(s, s.subject, sync_failing, failed, failed.count > 1);
    if (failed.count < max_failed_runs && failed.last.value - failed.since.value < max_delay_ms)
      return {};
    const auto text = std::to_string(failed.count) + " syncs in a row have failed. " + failed.why.message;
    WEIR_TRY(auto* made, add(sync_failing, s.subject, {errc::io, text}, s.files));
    made->since = failed.since;
    return {};
  }

  status note_interruptions(const source& s, std::size_t runs) {
    const auto text = std::to_string(runs) + " runs in a row were interrupted, after they had stored files.";
    WEIR_TRY(auto* made, add(sync_failing, s.subject, {errc::cancelled, text}, s.files));
    made->id += ":interrupted";
    made->severity = severity::notice;
    made->remedy = "Each run continues the last. Leaving the machine on for longer lets one reach its end.";
    return {};
  }

  status judge_empty_source(const source& s, const folder_history& history) {
    if (history.empty_runs < 2 || s.rhythm.seconds == arrival_rhythm::never)
      return {};
    const auto text =
        "The last " + std::to_string(history.empty_runs) + " syncs found no files in a source that had some before.";
    WEIR_TRY(auto* made, add(sync_failing, s.subject, {errc::not_found, text}, s.files));
    made->id += ":empty";
    made->remedy = "Mount the disk of the source. If the folder is meant to be empty, mute this condition.";
    made->since = history.empty_since;
    made->is_pending = true;
    made->ageing = ageing::calendar;
    made->delay_ms = s.rhythm.is_stated() ? allowed_silence_ms(s.rhythm) : max_delay_ms;
    return {};
  }

  /// The retries of a job do not count as runs. A job without a schedule may never run again, so days count instead.
  status judge_partial_runs(const source& s, const std::vector<sync_run>& partial, const feeding_job* feeding) {
    const auto runs = feeding != nullptr ? feeding->history.partial_runs : partial.size();
    const bool may_age = feeding != nullptr && !feeding->has_schedule();
    if (partial.empty() || (runs < max_partial_runs && !may_age))
      return {};
    const auto paths = find_lasting_paths(partial);
    if (paths.count == 0)
      return {};
    WEIR_TRY(auto* made, add_left_out(s, paths));
    made->since = partial.back().started;
    made->reason = feeding != nullptr ? feeding->history.partial_reason : errc::none;
    made->is_pending = runs < max_partial_runs;
    made->ageing = made->is_pending ? ageing::calendar : ageing::none;
    made->aged_severity = severity::warning;
    return {};
  }

  result<condition*> add_left_out(const source& s, const lasting_paths& paths) {
    auto text = "Each of the last runs has left out " + paths_text(paths.count);
    text += paths.named.empty() ? "."
                                : (paths.count == 1 ? ": " : ", such as ") + paths.named.front().path + ": "
                                      + paths.named.front().message;
    WEIR_TRY(auto* made, add(paths_left_out, s.subject, {errc::io, text}, paths.count));
    made->progress = fingerprint_of(paths.named);
    return made;
  }

  status judge_refusals(const attention_item& subject, const refusal_series& series) {
    if (series.count == 0 || series.is_resolved || now_.ms_since(series.first) < max_delay_ms
        || series.last.ms_since(series.first) < min_refusal_span_ms
        || now_.ms_since(series.last) > refusal_series::max_pause_ms)
      return {};
    const auto text = std::to_string(series.count) + " uploads were refused since " + date_text(series.first.wall)
                      + ", the last at " + date_text(series.last.wall) + ". " + series.why.message;
    WEIR_TRY(auto* made, add(uploads_refused, subject, {series.why.code, text}));
    made->since = series.first.wall;
    made->reason = series.why.code;
    return {};
  }

  status judge_silence(const source& s, const arrival_record& record) {
    const auto silence = now_.ms_since(record.last_write);
    const bool has_written = record.written_at.value != 0;
    const auto since = has_written ? "Nothing has arrived since " + date_text(record.last_write.wall) + "."
                                   : std::string{"Nothing has arrived."};
    if (s.rhythm.seconds > 0) {
      const auto is_under_way = [&](const feeding_job& each) {
        const auto& failed = each.history.failed;
        return is_catching_up(each.job, failed.count > 0 ? failed.last : each.history.last_success);
      };
      if (silence <= allowed_silence_ms(s.rhythm))
        return {};
      const auto text = "Data is expected every " + s.rhythm.text() + ". " + since;
      WEIR_TRY(auto* made, add(source_stopped, s.subject, {errc::timeout, text}, s.files));
      made->severity = severity::serious;
      made->is_pending = std::ranges::any_of(s.jobs, is_under_way);
      const auto absent =
          std::ranges::find_if(s.jobs, [](const auto& each) { return each.history.failed.lacks_source; });
      if (absent != s.jobs.end()) {
        made->problem.message += " " + absent->history.failed.why.message;
        made->remedy = absence_remedy(s, false);
      } else if (s.subject.kind == "dataset") {
        made->remedy = "Check its source and its rescan job, which `weir queue ls` shows.";
      }
    } else if (!s.rhythm.is_stated() && s.jobs.empty() && came_on_most_days(record) && silence >= max_silence_ms) {
      WEIR_CHECK(add(source_stopped, s.subject, {errc::timeout, "Data came on most days. " + since}, s.files));
    }
    return {};
  }

  status judge_arrivals(const source& s) {
    const auto known = arrivals_.find(s.key);
    const bool has_time = known != arrivals_.end() && known->second.last_write.is_set();
    if (!has_time && s.rhythm.seconds > 0)
      found_.sources.expected.push_back(s.key);
    if (known != arrivals_.end())
      WEIR_CHECK(judge_refusals(s.subject, known->second.refusals));
    return has_time ? judge_silence(s, known->second) : status{};
  }

  /// The runs of a job are those of the collection's top folder too, and its failure has one condition.
  status judge_collection(const stored<collection>& row) {
    const auto& c = row.value;
    WEIR_TRY(const auto policy, collections::policy_of(state_, c.id));
    WEIR_TRY(const auto history, read_collection_history(state_, row));
    auto s = open_source(source_key(collection_source, c.id.value),
                         {{"collection", c.id.value, c.name, c.owner, {}, "weir collection ls"}}, policy.expect_every);
    s.files = history.files;
    WEIR_CHECK(judge_jobs(s));
    const bool has_failing_job = std::ranges::any_of(s.jobs, [](const feeding_job& each) {
      return each.job.paused || each.history.failed.count > 0 || each.history.is_continued;
    });
    const auto partial_job =
        std::ranges::find_if(s.jobs, [](const auto& each) { return each.history.partial_reason != errc::none; });
    for (const auto& [folder, own] : history.folders) {
      const auto last = std::max(own.failed.last, own.partial.empty() ? unix_ms{} : own.partial.front().started);
      if (folder.empty() && last.value != 0 && last <= s.job_removed_at)
        continue;
      if (own.failed.count > 0 && !(folder.empty() && has_failing_job))
        WEIR_CHECK(judge_failed_syncs(s, own.failed));
      if (own.interrupted_runs >= max_failed_runs && own.failed.count == 0)
        WEIR_CHECK(note_interruptions(s, own.interrupted_runs));
      WEIR_CHECK(judge_empty_source(s, own));
      WEIR_CHECK(
          judge_partial_runs(s, own.partial, folder.empty() && partial_job != s.jobs.end() ? &*partial_job : nullptr));
    }
    return judge_arrivals(s);
  }

  status judge_dataset(const dataset& set) {
    auto s = open_source(source_key(dataset_source, set.id),
                         {{"dataset", set.id, set.name, set.owner, {}, "weir prep list"}}, {});
    s.files = set.files;
    WEIR_CHECK(judge_jobs(s));
    if (const auto known = arrivals_.find(s.key);
        known != arrivals_.end() && known->second.skipping_scans >= max_partial_runs)
      WEIR_CHECK(judge_skipped_paths(s, set));
    return judge_arrivals(s);
  }

  /// A scan that is running has not counted its paths yet, so those of the last one stand.
  status judge_skipped_paths(const source& s, const dataset& set) {
    lasting_paths paths{arrivals_.at(s.key).skipped};
    const auto take = [&paths](const stored<skipped_path>& first) {
      paths.named.push_back({first.value.path, first.value.reason});
      return false;
    };
    WEIR_CHECK(state_.each<skipped_path>(take, {records::encode_prefix(set.id), {}}));
    WEIR_TRY(auto* made, add_left_out(s, paths));
    made->progress = 0;
    made->remedy = "`weir prep skipped DATASET` lists them. Make them readable, or mute this condition.";
    return {};
  }

  status judge_other_records() {
    for (const auto& [key, record] : arrivals_) {
      if (seen_.contains(key))
        continue;
      const owner_id owner{key.substr(std::min(owner_source.size(), key.size()))};
      if (!key.starts_with(owner_source) || now_.ms_since(record.refusals.last) > refusal_series::max_pause_ms)
        found_.sources.gone.push_back(key);
      else
        WEIR_CHECK(judge_refusals({{"uploads", "uploads", "uploads", owner, {}, "weir ls"}}, record.refusals));
    }
    return {};
  }

  const records::reader& state_;
  const arrival_records& arrivals_;
  calendar_time now_;
  std::map<std::string, std::vector<feeding_job>> jobs_; ///< by the key of their source
  std::set<std::string> seen_;
  source_findings found_;
};

} // namespace source_rules

result<source_findings> find_source_conditions(const records::reader& state, const arrival_records& arrivals,
                                               const calendar_time& now) {
  return source_rules::source_judge{state, arrivals, now}.run();
}

} // namespace weir::health

#include "actors/health/outcome/backup_outcomes.hpp"

#include "actors/collections/backup_writes.hpp"
#include "actors/collections/coverage_loss.hpp"
#include "actors/health/conditions/condition_groups.hpp"
#include "actors/health/conditions/owned_condition.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/queue/daily_time.hpp"
#include "actors/model/queue/job_records.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/recovery/catalog/catalog_review.hpp"
#include "actors/recovery/runs/readable_copies.hpp"
#include "actors/recovery/runs/whole_runs.hpp"
#include "messages/types/text.hpp"
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"

#include <algorithm>
#include <set>

namespace weir::health {

namespace outcome_rules {

using enum condition_code;

std::uint32_t days_of(std::int64_t seconds) {
  constexpr auto day = static_cast<std::int64_t>(queue::seconds_per_day);
  return static_cast<std::uint32_t>((std::max<std::int64_t>(seconds, 0) + day - 1) / day);
}

/// The days that a stated rhythm adds, or a schedule that is slower than daily.
std::uint32_t rhythm_days(const arrival_rhythm& rhythm, const queue::queue_job* job) {
  const auto interval = job != nullptr ? days_of(static_cast<std::int64_t>(job->settings.every)) : 0;
  return std::max(days_of(rhythm.seconds), interval > 1 ? interval : 0);
}

/// With milliseconds, because the next run may begin in the same second.
std::string exact_time_text(unix_ms time) {
  return format_utc(time.value / 1000, "%FT%T.") + std::to_string(1000 + time.value % 1000).substr(1) + "Z";
}

std::string loss_text(const coverage_loss& loss) {
  std::vector<std::string> sentences;
  const auto add = [&sentences](const std::vector<std::string>& folders, const char* one, const char* many) {
    if (!folders.empty())
      sentences.push_back((folders.size() == 1 ? "The folder " : "The folders ") + join_with(folders, ", ")
                          + (folders.size() == 1 ? one : many));
  };
  add(loss.linked_folders, " has become a link, so its files have left the backup.",
      " have become links, so their files have left the backup.");
  add(loss.mounted_folders, " has become a mount point, so its changes are no longer stored.",
      " have become mount points, so their changes are no longer stored.");
  if (loss.files > 0)
    sentences.push_back("One run has deleted or overwritten " + std::to_string(loss.files) + " of "
                        + std::to_string(loss.of_files) + " files.");
  return join_with(sentences, " ");
}

class outcome_judge {
public:
  outcome_judge(const records::reader& state, const arrival_records& arrivals) : state_{state}, arrivals_{arrivals} {}

  result<outcome_findings> run(const archive_context* archive, bool has_chain) && {
    WEIR_TRY(const auto settings, effective_archive_settings(state_, archive));
    has_chain_ = has_chain;
    uses_marks_ = settings.needs_vault || (has_chain && settings.catalog);
    WEIR_TRY(const bool is_warm, warm::resolves_to_warm(state_, archive, settings.catalog_storage));
    if (const auto interval = settings.catalog_interval;
        uses_marks_ && settings.catalog && !is_warm) // a run's names wait that long
      catalog_days_ = days_of((interval > 0 ? interval : recovery::default_catalog_interval) * epoch_seconds);
    WEIR_TRY(jobs_, queue::list_jobs(state_, std::nullopt));
    WEIR_TRY(const auto all, state_.list<collection>());
    for (const auto& each : all)
      WEIR_CHECK(judge_collection(each.value));
    for (const auto& job : jobs_)
      if (job.settings.kind == "rescan" && (job.settings.every != 0 || !job.settings.at.empty()))
        WEIR_CHECK(judge_rescans(job));
    return std::move(found_);
  }

private:
  struct backup {
    std::string key;
    attention_item subject;
    backup_position position{};
    std::uint32_t extra_days = 0;
    bool is_paused = false;
    std::string newest{}; ///< a sentence about its newest run that counts
  };

  arrival_record record_of(const std::string& key) const {
    const auto known = arrivals_.find(key);
    return known == arrivals_.end() ? arrival_record{} : known->second;
  }

  /// The days of a pause do not go beyond the warning, so that its end is not serious at once.
  status judge(backup b) {
    const auto limit = max_idle_days + b.extra_days;
    b.position.max_idle_days = b.is_paused ? limit : UINT32_MAX;
    found_.positions.emplace(b.key, b.position);
    const auto progress = record_of(b.key).outcome;
    if (progress.is_passed_by(b.position) || progress.idle_days < limit)
      return {};
    b.subject.count = 1;
    b.subject.problem = {errc::timeout, b.newest + " That has not changed on " + std::to_string(progress.idle_days)
                                            + " days on which the node ran."
                                            + (b.is_paused ? " Its job is paused." : "")};
    WEIR_TRY(auto made, owned_condition(state_, backup_stale, std::move(b.subject)));
    made.collection = made.kind == "collection" ? made.name : "";
    if (made.kind == "job")
      made.remedy = "`weir queue log JOB` shows the rescans, and `weir rep list` their copies.";
    if (!b.is_paused && progress.idle_days >= limit + max_idle_days) {
      made.severity = severity::serious;
      made.bytes = 1; // this ends a mute of the warning
    }
    found_.conditions.push_back(std::move(made));
    return {};
  }

  /// Lost folders and replaced files are two conditions, so that one which stands does not silence the other.
  status add_losses(const attention_item& subject, const coverage_loss& loss) {
    auto of_folders = loss;
    of_folders.files = 0;
    if (loss.files > 0)
      WEIR_CHECK(add_loss(subject, {loss.spared_run, loss.run, {}, {}, loss.files, loss.of_files}));
    return loss.linked_folders.empty() && loss.mounted_folders.empty() ? status{} : add_loss(subject, of_folders);
  }

  /// The rule for losses needs many files, and a dump is only one.
  status add_shrinking(const attention_item& subject, const collection_id& id) {
    constexpr std::size_t compared_runs = 14;
    constexpr std::uint64_t min_size = 1024, min_factor = 100;
    std::vector<sync_run> runs;
    const auto take = [&runs](stored<sync_run> row) {
      if (row.value.is_backup && row.value.has_totals && collections::has_reached_end(row.value))
        runs.push_back(std::move(row.value));
      return runs.size() <= compared_runs;
    };
    WEIR_CHECK(state_.each<sync_run>(take, {records::encode_prefix(id), {}}));
    const auto larger = std::ranges::find_if(
        runs, [&](const sync_run& run) { return run.size >= min_size && run.size / min_factor > runs.front().size; });
    if (larger == runs.end())
      return {};
    WEIR_TRY(auto made, owned_condition(state_, source_shrunk, subject));
    made.problem = {errc::changed, "Its files have " + size_text(runs.front().size) + " now, and had "
                                       + size_text(larger->size) + " in " + subject.name + "@"
                                       + exact_time_text(larger->ended) + "."};
    made.collection = made.name;
    made.count = 1;
    found_.conditions.push_back(std::move(made));
    return {};
  }

  status add_loss(const attention_item& subject, const coverage_loss& loss) {
    WEIR_TRY(const auto spared, state_.find<sync_run>({collection_id{subject.subject}, ~loss.spared_run}));
    WEIR_TRY(auto made, owned_condition(state_, backup_covers_less, subject));
    made.id += loss.files > 0 ? ":files" : "";
    made.problem = {errc::changed, loss_text(loss)};
    if (spared)
      made.problem.message += " The files as they were before are kept: `weir get " + subject.name + "@"
                              + exact_time_text(spared->value.ended) + " -o DIR`.";
    made.collection = made.name;
    made.count = 1;
    made.bytes = loss.run; // a further loss ends a mute
    found_.conditions.push_back(std::move(made));
    return {};
  }

  /// The pieces that have a copy, of the contents that were stored up to that time.
  result<std::uint64_t> count_copied_pieces(const collection_id& id, unix_ms until) {
    std::set<cid> copied;
    const auto add = [&](const records::collection_share&, const content& c) -> status {
      WEIR_TRY(const auto places, c.created <= until ? places_of(state_, c.id) : content_places{});
      for (const auto& at : places.parts) {
        WEIR_TRY(const auto count, copies_.of_piece(at.piece));
        if (count.had_copy)
          copied.insert(at.piece);
      }
      return {};
    };
    WEIR_CHECK(recovery::each_share_sample(state_, id, add));
    return copied.size();
  }

  status find_position(const collection_id& id, const run_marks& marks, backup& b) {
    unix_ms first_end{INT64_MAX};
    b.newest = uses_marks_ ? "No run is recoverable." : "No run is whole.";
    const auto take = [&](const stored<sync_run>& row) {
      const auto& run = row.value;
      first_end = collections::has_reached_end(run) ? run.ended : first_end;
      if (!recovery::may_be_whole(run) || (uses_marks_ && collections::first_equal_run(run) > marks.recoverable_run))
        return true;
      b.position.run = run.number;
      b.newest = std::string{"The newest "} + (uses_marks_ ? "recoverable" : "whole") + " run is that of "
                 + time_text(run.started.value / 1000) + ".";
      return false;
    };
    WEIR_CHECK(state_.each<sync_run>(take, {records::encode_prefix(id), {}}));
    if (b.position.run != 0)
      return {};
    b.position.written = first_end.value == INT64_MAX ? record_of(b.key).written_at.value : 0;
    WEIR_TRY(b.position.copied, count_copied_pieces(id, first_end));
    return {};
  }

  /// Whether another machine's timer feeds the collection. Removing a job of this node ends its backup.
  result<bool> has_remote_backup(const collection_id& id, const arrival_rhythm& rhythm, const arrival_record& record) {
    if (record.has_job || (!rhythm.is_stated() && record.written_at.value == 0))
      return false;
    WEIR_TRY(const auto source, collections::backup_source_of(state_, id));
    unix_ms last_start{};
    const auto take = [&last_start](const stored<sync_run>& row) {
      last_start = row.value.started;
      return false;
    };
    WEIR_CHECK(state_.each<sync_run>(take, {records::encode_prefix(id), {}}));
    return source && last_start > record.job_removed_at;
  }

  status judge_collection(const collection& c) {
    backup b{source_key(collection_source, c.id.value),
             {{"collection", c.id.value, c.name, c.owner, {}, "weir collection ls"}}};
    WEIR_TRY(const auto marks, collections::marks_of(state_, c.id));
    if (marks.loss.is_open())
      WEIR_CHECK(add_losses(b.subject, marks.loss));
    else
      WEIR_CHECK(add_shrinking(b.subject, c.id));
    const auto own = std::ranges::find_if(jobs_, [&c](const queue::queue_job& job) {
      const auto& s = job.settings;
      return s.is_backup() && job.owner == c.owner && s.target == c.name && (s.every != 0 || !s.at.empty());
    });
    const auto* job = own == jobs_.end() ? nullptr : &*own;
    WEIR_TRY(const auto policy, collections::policy_of(state_, c.id));
    const auto rhythm =
        policy.expect_every.is_stated() || job == nullptr ? policy.expect_every : job->settings.expect_every;
    WEIR_TRY(const bool is_backup, job != nullptr ? true : has_remote_backup(c.id, rhythm, record_of(b.key)));
    if (!is_backup || rhythm.seconds == arrival_rhythm::never)
      return {};
    b.extra_days = rhythm_days(rhythm, job) + catalog_days_;
    b.is_paused = job != nullptr && job->paused;
    WEIR_CHECK(find_position(c.id, marks, b));
    return judge(std::move(b));
  }

  /// A scan counts once its CARs and all earlier ones have a copy. One that has changed nothing needs the index too.
  status find_position(const dataset& set, backup_position& position) {
    const auto completed = set.state == dataset_state::completed ? set.scan : set.scan - 1;
    std::uint32_t first_missing = UINT32_MAX, last_copied = 0;
    WEIR_TRY(const auto cars, datasets::dataset_replicas(state_, set));
    for (const auto& car : has_chain_ ? cars : std::vector<datasets::replica>{}) {
      WEIR_TRY(const auto count, copies_.of_piece(car.place.piece));
      WEIR_TRY(const auto made, state_.find<generation>({set.id, car.index}));
      const auto scan = made && !car.is_index ? made->value.scan : completed;
      position.copied += count.had_copy ? 1 : 0;
      if (count.readable == 0)
        first_missing = std::min(first_missing, scan);
      else
        last_copied = std::max(last_copied, scan);
    }
    // Changes that are being collected move into each new scan, so only the scans with copies count meanwhile.
    const bool has_all = first_missing == UINT32_MAX && (!has_chain_ || !set.wait.has_changes());
    position.run = has_all ? completed : std::min({completed, last_copied, std::max(first_missing, 1U) - 1});
    position.written = completed == 0 ? set.bytes_generated : 0;
    return {};
  }

  status judge_rescans(const queue::queue_job& job) {
    const auto set = datasets::find_dataset(state_, job.settings.source);
    if (!set || job.settings.expect_every.seconds == arrival_rhythm::never
        || !datasets::find_replication(state_, set->value.id))
      return {};
    const auto& owner = job.by_operator ? queue::node_owner : job.owner;
    backup b{source_key(dataset_source, set->value.id),
             {{"job", job.name, job.name, owner, {}, "weir queue log " + job.name}}};
    b.extra_days =
        rhythm_days(job.settings.expect_every, &job) + days_of(static_cast<std::int64_t>(job.settings.max_wait));
    b.is_paused = job.paused;
    WEIR_CHECK(find_position(set->value, b.position));
    b.newest = b.position.run == 0 ? "No scan of the data set " + set->value.name + " is recoverable."
                                   : "The newest recoverable scan of the data set " + set->value.name + " is number "
                                         + std::to_string(b.position.run) + ".";
    return judge(std::move(b));
  }

  const records::reader& state_;
  const arrival_records& arrivals_;
  recovery::copy_counter copies_{state_, copy_stage::active, no_epoch};
  std::vector<queue::queue_job> jobs_;
  bool has_chain_ = false, uses_marks_ = false;
  std::uint32_t catalog_days_ = 0;
  outcome_findings found_;
};

/// Lower is more telling; 0 if the condition explains nothing about `effect`.
int rank_as_cause(const condition& c, const condition& effect) {
  const bool is_stale = effect.type == backup_stale;
  if (is_stale && c.type == source_absent && c.owner == effect.owner
      && (c.collection.empty() ? c.subject == effect.subject : c.collection == effect.collection))
    return 1;
  if (is_service_of_backups(c) || c.type == deals_not_followed || c.type == chain_unreachable)
    return 2;
  if (c.type == vault_absent || c.type == vault_failing || c.type == vault_read_only)
    return c.is_of_needed_vault ? 2 : 0;
  const bool is_of_data = c.type == data_waiting || (c.type == data_at_risk && c.severity == severity::notice);
  return is_stale && is_of_data && (!c.is_users_own || c.owner == effect.owner) ? 3 : 0;
}

} // namespace outcome_rules

result<outcome_findings> find_outcome_conditions(const records::reader& state, const archive_context* archive,
                                                 bool has_chain, const arrival_records& arrivals) {
  return outcome_rules::outcome_judge{state, arrivals}.run(archive, has_chain);
}

void name_known_causes(std::vector<condition>& found) {
  for (auto& effect : found) {
    const bool waits_for_room = effect.type == condition_code::data_waiting && effect.name == "disk";
    if (effect.type != condition_code::backup_stale && effect.type != condition_code::data_stalled && !waits_for_room)
      continue;
    const condition* best = nullptr;
    for (const auto& c : found)
      if (const auto rank = outcome_rules::rank_as_cause(c, effect);
          rank != 0 && (!waits_for_room || c.is_of_needed_vault)
          && (best == nullptr || rank < outcome_rules::rank_as_cause(*best, effect)))
        best = &c;
    if (best != nullptr)
      effect.problem.message += " The likely cause: " + best->problem.message;
    if (best != nullptr && waits_for_room) { // only a person can end that wait
      effect.severity = severity::warning;
      effect.remedy = best->remedy;
    }
  }
}

} // namespace weir::health

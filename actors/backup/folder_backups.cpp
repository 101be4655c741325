#include "actors/backup/folder_backups.hpp"

#include "actors/backup/backup_chunking.hpp"
#include "actors/backup/missing_files.hpp"
#include "actors/collections/policy_changes.hpp"
#include "actors/collections/sync_runs.hpp"
#include "actors/jobs/cluster_jobs.hpp"
#include "actors/model/cluster/context.hpp"
#include "actors/model/queue/daily_time.hpp"
#include "messages/types/text.hpp"
#include "storage/import/saved_patterns.hpp"
#include "storage/records/groups/transaction_batch.hpp"
#include "storage/support/deletion_guard.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::queue {

namespace backup_rules {

/// The collection's name, as far as the name of a job allows it.
std::string free_job_name(const std::vector<queue_job>& jobs, const std::string& target) {
  constexpr std::size_t max_stem = 56;
  std::string stem;
  for (const char c : ascii_lower(target.substr(0, max_stem)))
    stem += (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ? c : '-';
  stem.erase(0, stem.find_first_not_of('-'));
  stem.erase(stem.find_last_not_of('-') + 1);
  stem = stem.empty() ? "folder" : stem;
  auto name = stem;
  for (int number = 2; std::ranges::count(jobs, name, &queue_job::name) > 0; ++number)
    name = stem + "-" + std::to_string(number);
  return name;
}

bool is_same_folder(const std::string& source, const put_backup_request& q) {
  return source == q.source || source == q.resolved || std::ranges::contains(q.aliases, source);
}

/// The job that the request changes, or a new one.
result<queue_job> find_backup(const records::reader& state, const put_backup_request& q, const std::string& member) {
  WEIR_TRY(const auto jobs, list_jobs(state, node_owner));
  const auto has_source = [&](const queue_job& job) {
    return job.settings.kind == "folder" && is_same_folder(job.settings.source, q) && member_of(job) == member;
  };
  const auto earlier =
      std::ranges::find_if(jobs, [&](const auto& job) { return has_source(job) && job.settings.no_watch; });
  const auto target = !q.name.empty() ? q.name : earlier != jobs.end() ? earlier->settings.target : q.default_name;
  for (const auto& job : jobs) {
    if (job.settings.kind != "folder" || job.settings.target != target)
      continue;
    if (plain_origin(job) == "config")
      return fail(errc::precondition, "The job is declared in the configuration. Change it there.", job.name);
    const bool may_move = job.paused || job.settings.is_backup();
    if (!has_source(job) && may_move && q.name.empty())
      return fail(
          errc::already_exists,
          (job.paused ? "The paused job " : "The job ") + job.name + (job.paused ? " has stored " : " stores ")
              + job.settings.source
              + " in this collection. Give its name to continue that backup from this folder, or give another name.",
          target);
    if (!has_source(job) && !may_move)
      return fail(errc::already_exists,
                  "The job " + job.name + " stores " + job.settings.source
                      + " in this collection. Give another name, or remove that job with `weir queue rm " + job.name
                      + "`.",
                  target);
    return job;
  }
  return queue_job{node_owner, free_job_name(jobs, target), {}, {.target = target}};
}

/// A backup deletes what its folder lacks, so it takes over other files only if the caller has named their collection.
status check_default_name(const records::reader& state, const collection& target, const put_backup_request& q) {
  WEIR_TRY(const auto runs, collections::runs_of(state, target.id));
  if (target.entries == 0
      || (!runs.empty() && is_same_folder(runs.front().origin.source, q) && runs.front().origin.folder.empty()))
    return {};
  return fail(errc::already_exists,
              "A collection of this name has files from another source. Give another name, or pass --allow-deletions "
              "to make it a mirror of the folder.",
              target.name);
}

status add_collection(records::transaction_batch& batch, const request_context& c, const collection& made,
                      const std::optional<collection>& known, const std::optional<arrival_rhythm>& expect_every) {
  const auto& target = known ? *known : made;
  WEIR_CHECK(batch.add(known ? collections::change_collection(batch, target.id, [](collection&) {})
                             : collections::create_collection(batch, made, false)));
  if (!known) {
    transaction_builder t;
    WEIR_CHECK(choose_chunker(batch, c.env().archive.get(), made, t));
    batch.add(std::move(t));
  }
  collections::policy_change versioned;
  versioned.versions = true;
  versioned.expect_every = expect_every;
  return batch.add(collections::change_policy(batch, c.who, target, versioned, !known));
}

/// The job as the request leaves it.
result<queue_job> changed_backup(const records::reader& state, queue_job job, const put_backup_request& q,
                                 const std::string& member) {
  auto& s = job.settings;
  WEIR_TRY(const auto known, collections::find_by_name(state, node_owner, s.target));
  if (known && q.name.empty() && s.source.empty() && !q.allow_deletions)
    WEIR_CHECK(check_default_name(state, *known, q));
  // Only a path with a link, or the backup's name, replaces a link that leads to this folder now.
  const bool keeps_source = q.name.empty() && q.source == q.resolved && is_same_folder(s.source, q);
  const auto source = keeps_source ? s.source : q.source;
  for (auto& pattern : s.exclude)
    pattern = moved_pattern(pattern, s.source, q.source);
  job.origin = member.empty() ? "api" : "api@" + member;
  job.by_operator = true;
  job.forces_deletions = q.allow_deletions || q.allow_empty || (job.forces_deletions && s.source == source);
  s.allow_empty = q.allow_empty || (s.allow_empty && s.source == source);
  s.kind = "folder";
  s.source = source;
  s.every = seconds_per_day;
  s.at = q.at.empty() ? s.at : q.at;
  s.on.clear();
  s.exclude = q.exclude.value_or(s.exclude);
  WEIR_CHECK(edit_saved_patterns(s.exclude, q.remove_exclude, q.add_exclude));
  for (auto& pattern : s.exclude)
    pattern = moved_pattern(pattern, q.source, source);
  s.ignore_ctime = q.ignore_ctime.value_or(s.ignore_ctime);
  s.delete_excluded = q.delete_excluded.value_or(s.delete_excluded);
  s.deletes = s.exclude_caches = s.one_file_system = s.no_watch = true;
  WEIR_CHECK(check_folder_target(state, job));
  return job;
}

task<job_view> put(const request_context& c, const put_backup_request& q) {
  const auto build = [&c, &q, id = collection_id{c.env().world.uuid()}](const records::reader& state,
                                                                        job_view& out) -> result<transaction_builder> {
    const auto member = c.env().cluster ? c.env().cluster->self : std::string{};
    WEIR_TRY(const auto before, find_backup(state, q, member));
    WEIR_TRY(const auto job, changed_backup(state, before, q, member));
    const auto& s = job.settings;
    WEIR_TRY(const auto known, collections::find_by_name(state, node_owner, s.target));
    const job_key key{job.owner, job.name};
    records::transaction_batch batch{state};
    WEIR_CHECK(add_collection(batch, c, {id, node_owner, s.target, {}, c.now()}, known, q.expect_every));
    WEIR_CHECK(batch.add(put_job(batch, job, c.now())));
    WEIR_CHECK(batch.add(set_paused(batch, key, false)));
    WEIR_CHECK(batch.add(request_run(batch, key, "request", c.now())));
    WEIR_TRY(auto saved, find_job(batch, key));
    WEIR_TRY(out, job_view::of(batch, std::move(saved)));
    return std::move(batch).take();
  };
  return c.commit<job_view>(build, {.patient = false});
}

/// A mirror that was paused, as after a recovery, or that moves continues unless its folder lacks most of its files.
result<std::uint64_t> check_first_deletions(const records::reader& state, const put_backup_request& q,
                                            const queue_job& before, const queue_job& job) {
  WEIR_TRY(const auto known, collections::find_by_name(state, node_owner, job.settings.target));
  const bool has_mirrored = before.settings.deletes;
  if (!known || q.allow_empty || (has_mirrored && !before.paused && is_same_folder(before.settings.source, q)))
    return std::uint64_t{0};
  if (q.allow_deletions) {
    std::error_code unreadable;
    if (looks_unmounted(!std::filesystem::is_empty(q.source, unreadable), known->entries > 0, q.allow_empty))
      return emptied_source_error(q.source);
    return std::uint64_t{0};
  }
  WEIR_TRY(const auto missing, find_missing_files(state, known->id, job.settings));
  if (missing.count <= (has_mirrored ? missing.stored / 2 : 0))
    return missing.count;
  return fail(errc::precondition,
              "The folder lacks " + std::to_string(missing.count) + " of the collection's "
                  + std::to_string(missing.stored) + " files, such as " + missing.example
                  + ". A backup would delete them, and their versions would expire. "
                    "Restore them, give another name, or pass --allow-deletions.",
              known->name);
}

} // namespace backup_rules

result<backup_preview> preview_backup(const records::reader& state, const put_backup_request& q,
                                      const std::string& member) {
  WEIR_TRY(const auto before, backup_rules::find_backup(state, q, member));
  backup_preview found;
  WEIR_TRY(found.job, backup_rules::changed_backup(state, before, q, member));
  WEIR_CHECK(check_job(found.job));
  const auto& s = found.job.settings;
  ignore_rules scratch;
  WEIR_CHECK(add_saved_patterns(scratch, s.exclude, s.source));
  for (const auto& pattern : q.exclude ? before.settings.exclude : std::vector<std::string>{})
    if (std::ranges::count(s.exclude, moved_pattern(pattern, before.settings.source, s.source)) == 0
        && std::ranges::count(s.exclude, pattern) == 0)
      found.dropped.push_back(pattern);
  found.moved_from = backup_rules::is_same_folder(before.settings.source, q) ? "" : before.settings.source;
  WEIR_TRY(found.missing, backup_rules::check_first_deletions(state, q, before, found.job));
  return found;
}

void backup_settings::describe(schema::builder& f) {
  f("source", source,
    "The folder of the node's machine: an absolute path, or one that starts with ~. Each run follows its links.")
      .required();
  f("name", name,
    "The collection. The default is the folder's name, or `home` for a home folder. The name of a backup moves it to "
    "this folder.");
  f("at", at, "The time of the daily run as HH:MM, in the node's time zone. The default is a day after the last run.");
  f("exclude", exclude,
    "The patterns of paths to leave out, as for `weir sync`. They replace the saved ones. `#ignore-file:PATH` stands "
    "for the lines of that file, which each run reads.");
  f("deleteExcluded", delete_excluded, "Delete the stored files that are excluded, so that their versions expire.");
  f("allowDeletions", allow_deletions, "Start although the collection has files that the folder lacks.");
  f("callerFolder", caller_folder,
    "Sent by `weir backup` to identify its folder. It is refused if the node's is another.");
  f("expectEvery", expect_every, collections::expect_every_help);
  f("addExclude", add_exclude, "Patterns to append to the saved ones.");
  f("removeExclude", remove_exclude, "Saved patterns or ignore files to remove.");
  f("allowEmpty", allow_empty, "Let the next run mirror folders that have no files left. It implies `allowDeletions`.");
  f("ignoreCtime", ignore_ctime, "Trust size and modification time, where change times are not stable.");
  f("dryRun", dry_run, "Return the job as it would be, and change nothing.");
}

void serve_backup_requests(service& jobs) {
  jobs.serve(&backup_rules::put);
}

} // namespace weir::queue

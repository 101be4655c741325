#include "actors/collections/sync_runs.hpp"

#include "actors/collections/collection_service.hpp"
#include "actors/collections/coverage_loss.hpp"
#include "actors/collections/future_dates.hpp"
#include "actors/model/collections/append_only.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/model/queue/job_progress.hpp"
#include "actors/store/holdings/usage.hpp"
#include "messages/types/text.hpp"
#include "storage/datasets/name_escape.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir::schema {

void describe(builder& f, sync_failure& failure) {
  f.named("RunFailure");
  f("path", failure.path);
  f("message", failure.message);
}

} // namespace weir::schema

namespace weir::collections {

namespace {

constexpr const char* refused_deletion = "This would delete ";

/// Makes a text valid UTF-8, and cuts the middle out of a long one.
std::string run_text(const std::string& given, std::size_t max_size = 256) {
  auto text = is_utf8(given) ? given : datasets::escape_name(given);
  if (text.size() <= max_size)
    return text;
  const auto start_of_character = [&text](std::size_t at) {
    while ((static_cast<unsigned char>(text[at]) & 0xc0U) == 0x80U)
      --at;
    return at;
  };
  const auto kept = max_size / 2 - 3;
  return text.substr(0, start_of_character(kept)) + "..." + text.substr(start_of_character(text.size() - kept));
}

sync_origin stored_origin(const sync_origin& given) {
  return {run_text(given.host, 64), run_text(given.source), run_text(as_folder(given.folder))};
}

sync_outcome stored_outcome(sync_outcome given) {
  given.failed = std::max<std::uint64_t>(given.failed, given.failures.size());
  given.failures.resize(std::min(given.failures.size(), max_run_failures));
  for (auto& failure : given.failures)
    failure = {run_text(failure.path), run_text(failure.message)};
  given.problem = run_text(given.problem);
  constexpr std::size_t max_notes = 32, max_note_size = 1024;
  given.notes.resize(std::min(given.notes.size(), max_notes));
  for (auto& note : given.notes)
    note = run_text(note, max_note_size);
  return given;
}

/// Removes the texts that only recent runs keep. Returns whether there were any.
bool drop_details(sync_outcome& outcome) {
  const bool had_any = !outcome.failures.empty() || !outcome.notes.empty();
  outcome.failures.clear();
  outcome.notes.clear();
  return had_any;
}

std::vector<std::string> stored_mount_points(const std::vector<std::string>& given) {
  std::size_t size = 0;
  for (const auto& name : given)
    size += name.size() + 1;
  return size <= max_mount_point_bytes ? given : std::vector<std::string>(1);
}

bool is_complete_run(const sync_run& run) {
  return state_of_run(run) == "complete";
}

bool writes_to_folder(const sync_run& run, const std::string& folder) {
  return folder.starts_with(run.origin.folder) || run.origin.folder.starts_with(folder);
}

/// Makes room for one more run. It drops the older run that followed its predecessor soonest, so the history thins out
/// evenly, and a flood of runs displaces only itself.
void thin_runs(const std::vector<sync_run>& runs, const run_marks& marks, transaction_builder& t) {
  // The catalog may have only these of the runs that are safe, and a change of their records would not be in it.
  const auto last_ended = std::ranges::find_if(runs, has_reached_end);
  const auto is_needed = [&](const sync_run& run) {
    return run.number == marks.safe_run || run.number == marks.recoverable_run || run.number == marks.loss.spared_run
           || (last_ended != runs.end() && run.number == first_equal_run(*last_ended));
  };
  if (runs.size() >= recent_runs && !is_needed(runs[recent_runs - 1]))
    if (auto shortened = runs[recent_runs - 1]; drop_details(shortened.outcome))
      t.put(shortened);
  if (runs.size() < max_runs)
    return;
  const auto last_complete = std::ranges::find_if(runs, is_complete_run);
  const auto gap = [&](auto run) {
    return run == last_complete || is_needed(*run) ? INT64_MAX
                                                   : std::abs(run->started.value - std::next(run)->started.value);
  };
  auto dropped = runs.begin() + recent_runs;
  for (auto run = dropped; std::next(run) != runs.end(); ++run)
    if (gap(run) < gap(dropped))
      dropped = run;
  t.erase(*dropped);
}

void announce_run(const collection& parent, const run_view& run, transaction_builder& t) {
  using records::fact;
  t.must_be_present<collection>(parent.id);
  t.say(event_kind::collection_changed, parent.id.value, parent.owner,
        {fact("name", parent.name), fact("cid", parent.cid), fact("run", run.number), fact("state", run.state)});
}

task<run_view> on_begin_run(const request_context& c, const begin_run_request& q) {
  if (q.attributes.size() > max_run_attributes || !is_utf8(q.attributes))
    return fail(errc::invalid_argument, "`attributes` must be UTF-8 of at most 6144 bytes.");
  const auto key = q.key.empty() ? make_uuid() : run_text(q.key, 64);
  return c.commit<run_view>(
      [&c, &q, key](const records::reader& state, run_view& out) -> result<transaction_builder> {
        WEIR_TRY(const auto parent, find_collection(c.who, state, q.id));
        WEIR_CHECK(check_may_write(c.who, state, parent.id));
        WEIR_TRY(const auto runs, runs_of(state, parent.id));
        if (!q.key.empty())
          c.env().job_progress->note_heartbeat(parent.id.value, key);
        transaction_builder t;
        if (const auto repeated = std::ranges::find(runs, key, &sync_run::key); repeated != runs.end()) {
          out = run_view::of(*repeated);
          return t;
        }
        const auto number = runs.empty() ? 1 : runs.front().number + 1;
        sync_run run{parent.id, number, key,         stored_origin(q.origin), q.deletes, is_append_only(c.who), c.now(),
                     {},        {},     q.attributes};
        run.mount_points = stored_mount_points(q.mount_points);
        out = run_view::of(run);
        WEIR_TRY(const auto marks, marks_of(state, parent.id));
        thin_runs(runs, marks, t);
        announce_run(parent, out, t.create(run));
        WEIR_CHECK(accounts::charge(state, c.env().records(), t));
        return t;
      },
      {.patient = false});
}

/// Records the collection's totals, and the earlier run that left the same files, if there is one.
status record_totals(const records::reader& state, const std::vector<sync_run>& runs, sync_run& run) {
  WEIR_TRY(const auto parent, state.get<collection>(run.collection));
  WEIR_TRY(const auto totals, totals_of(state, run.collection));
  WEIR_TRY(const auto policy, policy_of(state, run.collection));
  run.has_totals = true;
  run.entries = parent.value.entries;
  run.size = parent.value.size;
  run.last_sequence = totals.last_sequence;
  const auto last = std::ranges::find_if(runs, has_reached_end);
  if (last == runs.end() || last->thinned || last->is_altered || last->origin.folder != run.origin.folder
      || last->attributes != run.attributes || run.outcome.files + run.outcome.deleted > 0)
    return {};
  // Each change of an entry writes the collection, but so does pruning. With versions, it takes a sequence number.
  WEIR_TRY(const auto recorded, state.get<sync_run>({run.collection, ~last->number}));
  const auto totals_in = [](const sync_run& r) { return std::tuple{r.entries, r.size, r.last_sequence}; };
  const bool has_sequence = policy.versioning == versioning_state::on && last->has_totals;
  if (has_sequence ? totals_in(*last) == totals_in(run) : parent.rev <= recorded.rev)
    run.same_as = first_equal_run(*last);
  return {};
}

/// `survey` is set for a run of a backup that has reached its end.
task<run_view> commit_end_of_run(const request_context& c, const end_run_request& q,
                                 std::optional<coverage_survey> survey, unix_ms future_date) {
  return c.commit<run_view>(
      [&c, &q, survey = std::move(survey), future_date](const records::reader& state,
                                                        run_view& out) -> result<transaction_builder> {
        WEIR_TRY(const auto parent, find_collection(c.who, state, q.id));
        WEIR_TRY(const auto before, state.find<sync_run>({parent.id, ~q.run}));
        if (!before)
          return no_such("run", std::to_string(q.run));
        auto run = before->value;
        if (is_append_only(c.who) && !run.append_only)
          return fail(errc::forbidden, "An append-only key cannot end a run that a key with full access began.");
        transaction_builder t;
        out = run_view::of(run);
        if (run.ended.value != 0)
          return t;
        // The end selects the run's files, even those that a member with a slightly faster clock has written.
        WEIR_TRY(const auto totals, totals_of(state, parent.id));
        const auto now = c.now(), written = latest_time_of(totals);
        run.ended =
            std::max({now, future_date, written.value <= now.value + clock_reading::tolerance_ms ? written : now});
        auto outcome = q.outcome; // the node has noted the additions that the run deleted
        outcome.notes.insert(outcome.notes.begin(), run.outcome.notes.begin(), run.outcome.notes.end());
        run.outcome = stored_outcome(std::move(outcome));
        run.outcome.reached_end = run.outcome.problem.empty() && q.reached_end.value_or(run.outcome.failed == 0);
        run.is_backup = q.is_backup && !credentials::grant_use_of(c.who); // only the owner makes it a backup
        run.has_all_mount_points = q.mount_points.has_value();
        run.mount_points = stored_mount_points(q.mount_points.value_or(run.mount_points));
        WEIR_TRY(const auto runs, runs_of(state, parent.id));
        WEIR_CHECK(record_totals(state, runs, run));
        if (runs.front().number - run.number >= recent_runs)
          drop_details(run.outcome);
        if (transaction_builder probe; !accounts::charge(state, c.env().records(), probe.put(run))) {
          drop_details(run.outcome); // a run that has filled the quota still ends
          run.outcome.problem = run_text(run.outcome.problem, 64);
        }
        out = run_view::of(run);
        announce_run(parent, out, t.update(*before, run));
        if (survey) {
          WEIR_TRY(const auto marks, marks_of(state, parent.id));
          WEIR_CHECK(record_coverage(state, parent, judge_coverage(marks, *survey, q), t));
        }
        return t;
      },
      {.patient = false});
}

task<run_view> on_end_run(const request_context& c, const end_run_request& given) {
  constexpr std::size_t max_mounted_folders = 16;
  auto q = given;
  q.mounted_folders.resize(std::min(q.mounted_folders.size(), max_mounted_folders));
  for (auto& folder : q.mounted_folders)
    folder = run_text(folder);
  WEIR_CO_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  const bool is_own = !credentials::grant_use_of(c.who);
  if (is_own)
    WEIR_AWAIT_CHECK(correct_future_dates(c, parent.id, q.run));
  std::optional<coverage_survey> survey;
  if (is_own && q.is_backup && q.outcome.problem.empty() && q.reached_end.value_or(q.outcome.failed == 0)) {
    const auto read = [state = c.newest(), id = parent.id, q] { return survey_coverage(*state, id, q); };
    WEIR_AWAIT(survey, c.run_blocking(pool_lane::read, read));
  }
  WEIR_AWAIT(const auto future_date, find_future_date(c, parent.id));
  WEIR_AWAIT(auto ended, commit_end_of_run(c, q, std::move(survey), future_date));
  co_return ended;
}

void describe_outcome(schema::builder& f, sync_outcome& outcome) {
  f("files", outcome.files, "The number of new and changed files.");
  f("bytes", outcome.bytes, "The bytes that were sent.");
  f("unchanged", outcome.unchanged, "The number of files whose bytes were stored already.");
  f("deleted", outcome.deleted, "The number of files that were deleted.");
  f("failed", outcome.failed, "The number of paths that could not be stored.");
  f("failures", outcome.failures, "The first ten of those paths. Only the newest 100 runs keep them.");
  f("problem", outcome.problem, "Why the run stopped early, if it did.");
  f("notes", outcome.notes,
    "Up to 32 sentences on what it left out or found busy. Only the newest 100 runs keep them.");
  f("busy", outcome.busy, "The number of files that were rewritten while they were read, and are stored as read.");
}

} // namespace

std::string_view state_of_run(const sync_run& run) {
  if (run.ended.value == 0)
    return "unfinished";
  if (!run.outcome.problem.empty())
    return "failed";
  return run.outcome.failed > 0 ? "partial" : "complete";
}

bool has_reached_end(const sync_run& run) {
  return run.has_totals ? run.outcome.reached_end : run.ended.value != 0 && run.outcome.problem.empty();
}

bool writes_to(const sync_run& run, const std::string& path) {
  return writes_to_folder(run, run_text(as_folder(path)));
}

run_view run_view::of(const sync_run& run) {
  return {run, std::string{run.thinned && is_complete_run(run) ? "thinned" : state_of_run(run)}};
}

void describe_origin(schema::builder& f, sync_origin& origin) {
  f("host", origin.host, "The name of the machine that has the source.");
  f("source", origin.source, "The absolute path of the folder that is read.");
  f("folder", origin.folder, "The folder of the collection that is written. The default is its top.");
}

void run_view::describe(schema::builder& f) {
  f.named("SyncRun");
  f("number", number);
  f("state", state, "complete, thinned, partial (some paths failed), failed (it stopped early) or unfinished.");
  f("thinned", thinned, "The collection's rules have removed files that the run left, so it cannot be restored whole.");
  describe_origin(f, origin);
  f("deletes", deletes, "Whether it deletes the files that its source lacks.");
  f("attributes", attributes, "The mode, owner and extended attributes of the source folder itself.");
  f("started", started);
  f("ended", ended, "As `asOf`, it selects the files that the run left. 0 while it is unfinished.");
  describe_outcome(f, outcome);
  f("reachedEnd", outcome.reached_end, "It walked its whole source and tried every file, whatever it left out.");
  f("isBackup", is_backup, "It is a run of a backup. This is set at its end.");
}

void last_runs::describe(schema::builder& f) {
  f("lastCompleteRun", complete);
  f("incompleteRun", incomplete, "The newest run that is not complete, unless a later one of its folder is.");
}

void begin_run_request::describe(schema::builder& f) {
  collection_request::describe(f);
  describe_origin(f, origin);
  f("deletes", deletes, "Whether it deletes the files that its source lacks.");
  f("attributes", attributes, "The mode, owner and extended attributes of the source folder itself.");
  f("key", key, "A random text. A repeated request with the same key returns the same run, and shows it as running.");
  f("mountPoints", mount_points, "The mount points below the source, as relative paths that end with a slash.");
}

void end_run_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("run", run, "The number of the run.").required();
  describe_outcome(f, outcome);
  f("mountPoints", mount_points, "After a whole walk: all folders below the source that are or may be mount points.");
  f("reachedEnd", reached_end, "It walked its whole source and tried every file. By default, true if nothing failed.");
  f("isBackup", is_backup, "It is a run of a backup.");
  f("mountedFolders", mounted_folders, "The first 16 folders with stored files that it left out as mount points.");
  f("deletedExcluded", deleted_excluded, "The number of the deleted files that are excluded.");
  f("allowsDeletions", allows_deletions, "Whatever it has deleted or overwritten is meant, and raises no warning.");
}

void serve_runs(service& s) {
  s.serve(on_begin_run);
  s.serve(on_end_run);
  s.serve(acknowledge_loss);
}

result<std::vector<sync_run>> runs_of(const records::reader& state, const collection_id& id) {
  std::vector<sync_run> runs;
  WEIR_CHECK(state.each<sync_run>([&runs](stored<sync_run> run) { runs.push_back(std::move(run.value)); },
                                  {records::encode_prefix(id), {}}));
  return runs;
}

result<last_runs> last_runs_of(const records::reader& state, const collection_id& id, const std::string& path) {
  WEIR_TRY(const auto runs, runs_of(state, id));
  const auto folder = run_text(as_folder(path));
  last_runs found;
  std::set<std::string> completed;
  for (const auto& run : runs) {
    if (!writes_to_folder(run, folder) || completed.contains(run.origin.folder))
      continue;
    if (auto& newest = is_complete_run(run) ? found.complete : found.incomplete; !newest)
      newest = run_view::of(run);
    if (!is_complete_run(run))
      continue;
    if (run.deletes && folder.starts_with(run.origin.folder)) // it has replaced what earlier runs wrote
      break;
    completed.insert(run.origin.folder);
  }
  return found;
}

status check_deletion(const records::reader& state, const collection_id& id, const sync_origin& origin,
                      std::uint64_t deleting, std::uint64_t existing, bool is_of_job) {
  if (deleting <= existing / 2)
    return {};
  const auto own = stored_origin(origin);
  WEIR_TRY(const auto runs, runs_of(state, id));
  for (const auto& run : runs) {
    if (!writes_to_folder(run, own.folder))
      continue;
    const auto& other = run.origin;
    if (!is_same_origin(other, own))
      return fail(errc::precondition,
                  refused_deletion + std::to_string(deleting) + " of " + std::to_string(existing)
                      + " files, and an earlier run had another source or destination. Check both, or run `weir sync` "
                        "with --force, or `weir backup` with --allow-deletions.",
                  other.host + ":" + other.source + " to /" + other.folder);
    if (run.deletes && run.ended.value != 0 && run.outcome.problem.empty())
      return {};
  }
  if (!is_of_job)
    return {};
  // No one watches a job's first run, and its collection may have been mistyped.
  return fail(errc::precondition,
              refused_deletion + std::to_string(deleting) + " of " + std::to_string(existing)
                  + " files, and no earlier run has mirrored this folder. Check the job's source and target, or run "
                    "`weir sync --delete` once, or `weir backup` with --allow-deletions.",
              own.source);
}

bool is_same_origin(const sync_origin& a, const sync_origin& b) {
  return a.host == b.host && a.source == b.source && a.folder == b.folder;
}

bool was_deletion_refused(const sync_run& run) {
  return run.outcome.problem.find(refused_deletion) != std::string::npos;
}

/// What another source has written since can be from a disk that this one has never seen.
result<std::optional<std::vector<std::string>>> mount_points_of(const records::reader& state, const collection_id& id,
                                                                const sync_origin& origin) {
  const auto own = stored_origin(origin);
  std::set<std::string> found;
  bool is_complete = false;
  const auto take = [&](const stored<sync_run>& each) {
    const auto& run = each.value;
    if (is_same_origin(run.origin, own)) {
      found.insert(run.mount_points.begin(), run.mount_points.end());
      is_complete = run.has_all_mount_points;
    } else if (writes_to_folder(run, own.folder)) {
      found.insert(run.origin.folder.substr(std::min(own.folder.size(), run.origin.folder.size())));
    }
    return !is_complete;
  };
  WEIR_CHECK(state.each<sync_run>(take, {records::encode_prefix(id), {}}));
  std::optional<std::vector<std::string>> known;
  if (is_complete && !found.contains(""))
    known.emplace(found.begin(), found.end());
  return known;
}

result<run_marks> marks_of(const records::reader& state, const collection_id& id) {
  WEIR_TRY(auto found, state.find<run_marks>(id));
  return found ? std::move(found->value) : run_marks{id};
}

result<std::vector<unix_ms>> spared_run_ends(const records::reader& state, const collection_id& id) {
  constexpr std::ptrdiff_t max_newest = 7;
  WEIR_TRY(const auto marks, marks_of(state, id));
  std::vector<unix_ms> ends;
  unix_ms recoverable_end{};
  std::uint64_t previous = 0;
  const auto take = [&](const stored<sync_run>& row) {
    const auto& run = row.value;
    const auto first = first_equal_run(run);
    if (run.is_backup && has_reached_end(run) && !run.thinned && !run.is_altered && first >= marks.safe_run
        && std::exchange(previous, first) != first)
      ends.push_back(run.ended);
    if (run.is_backup && run.number == marks.recoverable_run)
      recoverable_end = run.ended;
    return run.number > marks.safe_run;
  };
  WEIR_CHECK(state.each<sync_run>(take, {records::encode_prefix(id), {}}));
  if (const std::ptrdiff_t oldest = marks.safe_run == 0 ? 0 : 2; std::ssize(ends) > max_newest + oldest)
    ends.erase(ends.begin() + max_newest, ends.end() - oldest);
  if (recoverable_end.value != 0)
    ends.push_back(recoverable_end);
  return ends;
}

result<transaction_builder> mark_thinned_runs(const records::reader& state, const collection_id& id,
                                              const std::vector<entry_version>& removed) {
  transaction_builder t;
  const auto mark = [&](const stored<sync_run>& before) {
    auto run = before.value;
    const auto was_left = [&run](const entry_version& v) {
      return !v.delete_marker && !v.entry.path.ends_with('/') && v.entry.path.starts_with(run.origin.folder)
             && v.entry.modified <= run.ended && run.ended < v.replaced;
    };
    if (!std::exchange(run.thinned, true) && std::ranges::any_of(removed, was_left))
      t.update(before, run);
  };
  if (!removed.empty())
    WEIR_CHECK(state.each<sync_run>(mark, {records::encode_prefix(id), {}}));
  return t;
}

status remove_runs(const records::reader& state, const collection_id& id, transaction_builder& t) {
  WEIR_TRY(const auto runs, runs_of(state, id));
  for (const auto& run : runs)
    t.erase(run);
  if (!runs.empty())
    t.erase(run_marks{id});
  t.must_be_absent<sync_run>({id, ~(runs.empty() ? 1 : runs.front().number + 1)});
  return {};
}

} // namespace weir::collections

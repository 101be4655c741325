#include "actors/collections/folder_sync/sync_executor.hpp"

#include "actors/collections/folder_sync/continued_files.hpp"
#include "actors/model/contents/entry_chunker.hpp"

#include <algorithm>

namespace weir::folder_sync {

namespace {

constexpr std::size_t entries_per_step = 500, max_reported_failures = 10;

template <class T>
std::span<const T> step_at(const std::vector<T>& items, std::size_t first) {
  return std::span{items}.subspan(first, std::min(entries_per_step, items.size() - first));
}

std::optional<dev_t> device_of_source(const std::string& source) {
  struct stat about {};
  return ::stat(source.c_str(), &about) == 0 ? std::optional{about.st_dev} : std::nullopt;
}

} // namespace

task<nothing> sync_executor::run() {
  observer_.on_progress(progress_);
  const auto device = device_of_source(options_.plan.source);
  WEIR_AWAIT_RESULT(const auto mirrored, mirror());
  if (is_cancelled())
    co_return fail(errc::cancelled);
  if (options_.dry_run)
    co_return mirrored;
  totals_.bytes = sink_.sent_bytes();
  std::ranges::stable_partition(plan_.failures, std::not_fn(is_continued), &error::message);
  const auto done = to_status(mirrored);
  const auto ended = report(done, device && device == device_of_source(options_.plan.source));
  WEIR_AWAIT_RESULT(const auto recorded, sink_.close(ended, done));
  co_return mirrored ? recorded : mirrored;
}

task<nothing> sync_executor::mirror() {
  WEIR_AWAIT_CHECK(sink_.open(options_.plan));
  options_.plan.stores_busy |= options_.is_backup && options_.plan.keeps_versions;
  WEIR_AWAIT_CHECK(walk());
  const bool is_planned_whole = options_.max_planned == 0;
  if (is_planned_whole)
    WEIR_CO_CHECK(check_deletion());
  WEIR_AWAIT_CHECK(store_planned());
  WEIR_AWAIT_CHECK(sink_.store_deferred(*this));
  std::erase_if(plan_.extra_paths, [this](const std::string& path) { return may_be_old_path(path); });
  if (!is_planned_whole)
    WEIR_CO_CHECK(check_deletion());
  if (options_.dry_run)
    count_dry_run();
  else
    WEIR_AWAIT_CHECK(remove_extra_paths());
  co_return nothing{};
}

/// Leaves the last files in the plan.
task<nothing> sync_executor::walk() {
  folder_planner planner{options_.plan, sink_, *this, plan_};
  for (bool more = true; more;) {
    if (options_.max_planned != 0 && plan_.files.size() + plan_.copies.size() >= options_.max_planned) {
      if (progress_.scanning)
        estimate_totals();
      WEIR_AWAIT_CHECK(store_planned());
    }
    WEIR_CO_TRY(more, planner.step());
    if (is_cancelled())
      co_return fail(errc::cancelled);
  }
  std::ranges::sort(plan_.extra_paths);
  auto unmatched = options_.plan.excluded.unmatched(matched_);
  for (; !unmatched.empty(); unmatched.pop_back()) // those of --exclude come after those of a file
    notes_.add(remark::unmatched_exclude, unmatched.back());
  observer_.on_planned(notes_);
  progress_ = {false, progress_.files, progress_.files, progress_.bytes, progress_.bytes};
  add_to_totals(plan_);
  observer_.on_progress(progress_);
  co_return nothing{};
}

/// Counts the work of a run that is too large to be planned at once, with a second walk that reads no file.
void sync_executor::estimate_totals() {
  auto options = options_.plan;
  options.estimates = true;
  options.deletes = false;
  walk_observer silent;
  sync_plan step;
  folder_planner planner{options, sink_, silent, step};
  while (!is_cancelled() && planner.step().value_or(false))
    add_to_totals(std::exchange(step, {}));
  progress_.scanning = false;
  observer_.on_progress(progress_);
}

void sync_executor::add_to_totals(const sync_plan& plan) {
  for (const auto* files : {&plan.files, &plan.copies})
    for (const auto& f : *files) {
      progress_.total_files += f.is_parent ? 0 : 1;
      progress_.total_bytes += f.size;
    }
}

/// The further names of a file come last, and share the content of its first.
task<nothing> sync_executor::store_planned() {
  const auto is_first_name = [this](const planned_file& f) {
    if (f.hard_link.empty() || f.displaces || !options_.reuses_bytes || options_.dry_run)
      return true;
    return linked_paths_.size() < max_hard_links ? linked_paths_.try_emplace(f.hard_link).second
                                                 : !linked_paths_.contains(f.hard_link);
  };
  std::vector<planned_file> further;
  for (auto& f : std::exchange(plan_.files, {}))
    (is_first_name(f) ? plan_.files : further).push_back(std::move(f));
  if (options_.reuses_bytes)
    WEIR_CO_CHECK(finder_.find_copies(plan_, options_.plan.keeps_versions));
  if (options_.dry_run)
    co_return nothing{};
  WEIR_AWAIT_CHECK(store_files());
  for (auto& f : further) {
    f.source = linked_paths_.at(f.hard_link);
    (f.source.empty() ? plan_.files : plan_.copies).push_back(std::move(f));
  }
  WEIR_AWAIT_CHECK(store_files());
  co_return nothing{};
}

/// Copies come first, while their sources are unchanged.
task<nothing> sync_executor::store_files() {
  WEIR_AWAIT_CHECK(copy_planned());
  auto files = std::exchange(plan_.files, {});
  if (!files.empty())
    WEIR_AWAIT_CHECK(sink_.store(files, *this));
  co_return nothing{};
}

/// A file that cannot be copied is uploaded.
task<nothing> sync_executor::copy_planned() {
  const auto copies = std::exchange(plan_.copies, {});
  for (std::size_t first = 0; first < copies.size(); first += entries_per_step) {
    const auto files = step_at(copies, first);
    WEIR_AWAIT(const auto outcomes, sink_.copy(files));
    for (std::size_t i = 0; i < files.size(); ++i) {
      if (outcomes[i]) {
        count_copied(files[i]);
      } else {
        plan_.unchanged -= files[i].is_parent || files[i].is_copy() ? 0 : 1;
        plan_.files.push_back(files[i]);
      }
    }
  }
  co_return nothing{};
}

status sync_executor::check_deletion() {
  return options_.force || plan_.extra_paths.empty() ? status{} : sink_.check_deletion(plan_);
}

task<nothing> sync_executor::remove_extra_paths() {
  for (std::size_t first = 0; first < plan_.extra_paths.size(); first += entries_per_step) {
    const auto paths = step_at(plan_.extra_paths, first);
    WEIR_AWAIT(const auto outcomes, sink_.remove(paths));
    for (std::size_t i = 0; i < std::min(paths.size(), outcomes.size()); ++i) {
      if (!outcomes[i])
        plan_.failures.push_back(failure_of(paths[i], outcomes[i].error()));
      else if (!paths[i].ends_with('/'))
        ++totals_.deleted;
    }
  }
  co_return nothing{};
}

void sync_executor::count_dry_run() {
  for (const auto& f : plan_.copies)
    count_copied(f);
  for (const auto& f : plan_.files) {
    on_done(f, {});
    totals_.bytes += f.size;
  }
  totals_.deleted = plan_.extra_files();
}

/// A file that has changed since it was planned is not the version that its other names were planned with.
void sync_executor::note_stored_name(const planned_file& f) {
  const auto found = linked_paths_.find(f.hard_link);
  if (found != linked_paths_.end() && f.change == file_change::none && f.hard_link.ends_with(" " + f.change_stamp))
    found->second = f.path;
}

void sync_executor::count_copied(const planned_file& f) {
  note_stored_name(f);
  if (f.is_copy())
    ++totals_.files;
  else if (!f.is_parent && !f.is_restamped)
    ++totals_.updated;
  advance(f);
}

void sync_executor::visit(const std::string& inside, bool is_folder) {
  options_.plan.excluded.mark_matches(inside, is_folder, matched_);
  observer_.visit(inside, is_folder);
}

void sync_executor::note(remark what, const std::string& inside) {
  notes_.add(what, inside);
  observer_.note(what, inside);
}

void sync_executor::on_read(std::uint64_t position) {
  auto shown = progress_;
  shown.bytes += position;
  shown.total_files = std::max(shown.total_files, shown.files); // the folder can grow during the run
  shown.total_bytes = std::max(shown.total_bytes, shown.bytes);
  observer_.on_progress(shown);
}

void sync_executor::advance(const planned_file& f) {
  progress_.files += f.is_parent ? 0 : 1;
  progress_.bytes += f.size;
  on_read(0);
}

void sync_executor::on_done(const planned_file& f, const status& stored) {
  advance(f);
  if (!stored) {
    spare_old_path(f);
    has_continued_file_ = has_continued_file_ || is_continued(stored.error().message);
    if (!has_vanished(f.disk_path, f.place, stored.error()))
      plan_.failures.push_back(failure_of(f.disk_path, stored.error()));
    return;
  }
  totals_.files += f.is_parent ? 0 : 1;
  note_stored_name(f);
  if (f.change != file_change::none)
    notes_.add(f.change == file_change::grown ? remark::grown : remark::busy, inside_of(f));
}

void sync_executor::on_postponed(const planned_file& f) {
  advance(f);
  spare_old_path(f);
  notes_.add(remark::postponed, inside_of(f));
}

std::string sync_executor::inside_of(const planned_file& f) const {
  return f.disk_path.substr(f.disk_path.find_first_not_of('/', f.place.source_size));
}

void sync_executor::spare_old_path(const planned_file& f) {
  plan_.unstored.emplace(f.size, f.mtime);
  unstored_sources_.insert(f.source);
}

/// Whether the path may be the old one of a moved file that is not stored at its new one. A file that takes several
/// runs may have changed too, so any large one can be its old version.
bool sync_executor::may_be_old_path(const std::string& path) const {
  if (plan_.unstored.empty())
    return false;
  const auto old = sink_.find(path);
  return unstored_sources_.contains(path) || !old || (*old && plan_.unstored.contains({(*old)->size, (*old)->mtime}))
         || (*old && has_continued_file_ && (*old)->size >= min_large_file);
}

/// `has_source` is false if the folder or its disk has gone during the run.
run_report sync_executor::report(const status& done, bool has_source) const {
  const auto& failures = plan_.failures;
  sync_outcome outcome{totals_.files, totals_.bytes, plan_.unchanged, totals_.deleted, failures.size()};
  for (const auto& e : std::span{failures}.first(std::min(failures.size(), max_reported_failures)))
    outcome.failures.push_back({e.value, e.message});
  outcome.problem = done ? std::string{} : failure_of({}, done.error()).message;
  outcome.notes = notes_.to_record();
  outcome.busy = notes_.count(remark::busy);
  outcome.reached_end = done && has_source;
  outcome.lacked_room = std::ranges::any_of(
      failures, [](const error& e) { return e.code == errc::disk_full || is_continued(e.message); });
  return {std::move(outcome),   done ? plan_.mount_points : std::nullopt,
          options_.is_backup,   plan_.mounted_folders,
          plan_.excluded_files, options_.force};
}

} // namespace weir::folder_sync

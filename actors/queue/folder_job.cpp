// The kind folder: makes a collection follow a folder. It plans as `weir sync` does, and stores a batch at a time.
#include "actors/collections/sync_runs.hpp"
#include "actors/collections/version_changes.hpp"
#include "actors/collections/version_requests.hpp"
#include "actors/folder_sync/folder_planner.hpp"
#include "actors/holdings/local_store_requests.hpp"
#include "actors/model/collections/put_many_limits.hpp"
#include "actors/model/verdict/repair_sources.hpp"
#include "actors/queue/disk_waiter.hpp"
#include "actors/queue/folder_notes.hpp"
#include "actors/queue/folder_watcher.hpp"
#include "actors/queue/job_requests.hpp"
#include "actors/queue/job_run.hpp"
#include "actors/support/service/ask.hpp"
#include "actors/support/service/directory.hpp"
#include "storage/hash/md5.hpp"
#include "storage/import/extra_attributes.hpp"
#include "storage/records/content_groups.hpp"

#include <fcntl.h>
#include <sys/utsname.h>

namespace weir::queue {

namespace {

using folder_sync::planned_file;
using folder_sync::remark;

constexpr std::chrono::hours folder_write_timeout{24};

collections::object_metadata metadata_of_file(const planned_file& f) {
  return {f.content_type, f.mtime, {}, {f.mode, f.kind == folder_sync::file_kind::link}, f.change_stamp, f.attributes};
}

sync_origin origin_of_folder(const std::string& source) {
  utsname machine{};
  ::uname(&machine);
  std::error_code failed;
  const auto resolved = std::filesystem::canonical(source, failed);
  return {machine.nodename, failed ? source : resolved.string(), {}};
}

class folder_import : folder_sync::planner_host {
public:
  folder_import(job_run& run, collection into) : run_{run}, settings_{run.job.settings}, into_{std::move(into)} {}

  /// Ends with the message of the run.
  task<std::string> run() {
    WEIR_AWAIT_RESULT(const auto done, mirror());
    if (run_.is_stopping())
      co_return fail(errc::cancelled);
    WEIR_AWAIT_RESULT(const auto recorded, end_run(done ? std::string{} : done.error().message));
    if (!done || !recorded)
      co_return done ? recorded.error() : done.error();
    if (plan_.failures.empty())
      co_return summary();
    const auto& last = plan_.failures.back();
    const auto count = plan_.failures.size();
    const auto what =
        count == 1 ? "1 path was not stored: " : std::to_string(count) + " paths were not stored, such as ";
    co_return fail(errc::io, what + last.value + ": " + last.message + " " + summary()); // an alert shows the start
  }

private:
  result<std::optional<folder_sync::stored_file>> find(const std::string& path) const override {
    const auto state = run_.d.look();
    WEIR_TRY(const auto found, state->find<collection_entry>({into_.id, path}));
    if (!found)
      return std::optional<folder_sync::stored_file>{};
    const auto& entry = found->value;
    const auto header = [&entry](std::string_view name) {
      return std::string{collections::header_of(entry.headers, name)};
    };
    const auto mode = collections::mode_of(entry.headers);
    WEIR_TRY(const auto target, state->find<content>(entry.content));
    WEIR_TRY(const bool needs_source, target ? repair::needs_source(*state, target->value) : result<bool>{false});
    return std::optional{
        folder_sync::stored_file{entry.size, header("x-amz-meta-mtime"), header(folder_sync::change_stamp_header),
                                 header(extra_attributes_header), entry.cid.text(), entry.etag, header("content-type"),
                                 mode.permissions, mode.symlink, needs_source}};
  }

  result<std::string> next_path(const std::string& prefix, const std::string& after) const override {
    WEIR_TRY(const auto page, collections::list(*run_.d.look(), into_.id, {prefix, {}, after, 1}));
    return page.entries.empty() ? std::string{} : page.entries.front().path;
  }

  void visit(const std::string& inside, bool is_folder) override {
    options_.excluded.mark_matches(inside, is_folder, matched_);
  }

  void note(remark what, const std::string& inside) override { notes_.add(what, settings_.source, inside); }
  bool is_cancelled() const override { return run_.is_stopping(); }

  std::string summary() const {
    return "Stored " + std::to_string(outcome_.files) + " files."
           + (settings_.deletes ? " Deleted " + std::to_string(outcome_.deleted) + "." : "") + notes_.text();
  }

  template <class Request>
  task<typename Request::response> ask(Request request) const {
    return run_.d.directory->ask(run_.self, Request::service, {}, std::move(request));
  }

  status prepare() {
    if (!run_.services.objects)
      return fail(errc::unsupported, "This kind of job needs a node with the API role.");
    const auto state = run_.d.look();
    WEIR_TRY(const auto policy, collections::policy_of(*state, into_.id));
    options_ = {.source = settings_.source,
                .keeps_versions = policy.versioning == versioning_state::on,
                .links = settings_.links,
                .folders = settings_.folders,
                .deletes = settings_.deletes,
                .allow_empty = settings_.allow_empty,
                .replaces_folders = true,
                .limits = {settings_.exclude_caches, settings_.one_file_system}};
    WEIR_TRY(options_.mount_points, collections::mount_points_of(*state, into_.id, origin_of_folder(settings_.source)));
    WEIR_TRY(options_.has_attributes, records::groups_available(*state)); // both came with the same feature level
    for (const auto& pattern : settings_.exclude)
      WEIR_CHECK(options_.excluded.add_typed(pattern, settings_.source));
    return {};
  }

  task<nothing> mirror() {
    WEIR_CO_CHECK(prepare());
    folder_sync::folder_planner planner{options_, *this, plan_};
    for (bool more = true; more;) {
      WEIR_CO_TRY(more, planner.step());
      if (run_.is_stopping())
        co_return fail(errc::cancelled);
      if (!more || plan_.files.size() + plan_.copies.size() >= put_many_limits::max_files)
        WEIR_AWAIT_CHECK(store_planned());
    }
    for (const auto& pattern : options_.excluded.unmatched(matched_))
      notes_.count("exclude patterns matched nothing", pattern);
    if (!plan_.extra_paths.empty())
      WEIR_AWAIT_CHECK(remove_extra_paths());
    co_return nothing{};
  }

  /// Records the start before the first change.
  task<nothing> begin_run() {
    if (number_ != 0 || !options_.has_attributes)
      return nothing{};
    const collections::begin_run_request request{
        {into_.id.value},
        origin_of_folder(settings_.source),
        settings_.deletes,
        {},
        read_top_attributes(settings_.source).text,
        folder_sync::entered_mount_points({settings_.source, options_.limits})};
    return ask(request).map([this](const collections::run_view& begun) {
      number_ = begun.number;
      return nothing{};
    });
  }

  /// A run that an event has started and that has found nothing to do is not recorded: its record is an event too.
  task<nothing> end_run(std::string problem) {
    WEIR_CO_TRY(const auto own, runs_of(*run_.d.look(), job_key{run_.job.owner, run_.job.name}, 1));
    WEIR_CO_TRY(const auto last, collections::last_runs_of(*run_.d.look(), into_.id));
    const bool has_failed = !problem.empty() || !plan_.failures.empty();
    const bool had_failed = last.incomplete && last.incomplete->origin.folder.empty();
    const auto trigger = own.empty() ? std::string{"request"} : own[0].trigger;
    const bool has_new_mounts = options_.keeps_versions && options_.deletes && plan_.mount_points
                                && plan_.mount_points != options_.mount_points;
    if (has_failed != had_failed || trigger == "schedule" || trigger == "request"
        || (trigger == "folder" && has_new_mounts))
      WEIR_AWAIT_CHECK(begin_run());
    outcome_.unchanged = plan_.unchanged;
    outcome_.failed = plan_.failures.size();
    outcome_.problem = std::move(problem);
    for (std::size_t i = 0; i < std::min(plan_.failures.size(), collections::max_run_failures); ++i)
      outcome_.failures.push_back({plan_.failures[i].value, plan_.failures[i].message});
    if (number_ != 0)
      WEIR_AWAIT_CHECK(ask(collections::end_run_request{{into_.id.value}, number_, outcome_, plan_.mount_points}));
    co_return nothing{};
  }

  void postpone(const planned_file& f) {
    notes_.count("are still being written", f.path);
    unstored_.emplace(f.size, f.mtime);
  }

  /// Whether the path may be the old one of a moved file that is not stored at its new one.
  bool may_be_moved(const std::string& path) {
    const auto old = find(path);
    return !old || (*old && unstored_.contains({(*old)->size, (*old)->mtime}));
  }

  void skip(const planned_file& f, const error& why) {
    unstored_.emplace(f.size, f.mtime);
    if (!folder_sync::has_vanished(f.disk_path, f.place, why))
      plan_.failures.push_back(folder_sync::failure_of(f.disk_path, why));
  }

  /// A file that is being written waits for the watcher's next run. One that never pauses, such as a log, is stored
  /// once in each interval of the schedule, or once a day. Without a watcher, no run would follow.
  bool must_wait(const planned_file& f) const {
    if (settings_.no_watch || f.kind != folder_sync::file_kind::file || time_to_settle(f.disk_path).count() == 0)
      return false;
    struct statx about {};
    ::statx(AT_FDCWD, f.disk_path.c_str(), AT_SYMLINK_NOFOLLOW, STATX_BTIME | STATX_ATIME, &about);
    const std::int64_t created = ((about.stx_mask & STATX_BTIME) != 0 ? about.stx_btime : about.stx_atime).tv_sec;
    const auto known = collections::get_entry(*run_.d.look(), into_.id, f.path);
    const auto since = std::max(created, known ? known->value.modified.value / 1000 : 0);
    const auto interval = static_cast<std::int64_t>(settings_.every != 0 ? settings_.every : 86'400);
    return run_.d.world.wall().value / 1000 - since < interval;
  }

  task<nothing> store_planned() {
    auto files = std::exchange(plan_.files, {}), copies = std::exchange(plan_.copies, {});
    if (!copies.empty())
      WEIR_AWAIT_CHECK(begin_run());
    std::vector<task<collections::collection_entry_view>> updates;
    updates.reserve(copies.size());
    for (const auto& f : copies)
      updates.push_back(ask(collections::copy_one_request{
          {{into_.id.value}, f.path}, metadata_of_file(f), {}, f.source, f.source_etag, {}, true}));
    for (std::size_t i = 0; i < copies.size(); ++i) {
      WEIR_AWAIT_RESULT(const auto updated, std::move(updates[i]));
      if (!updated)
        files.push_back(std::move(copies[i]));
    }
    for (auto& f : files) {
      if (const auto valid = collections::check_path(f.path); !valid)
        skip(f, valid.error());
      else if (must_wait(f))
        postpone(f);
      else
        WEIR_AWAIT_CHECK(store_when_room(std::move(f)));
    }
    WEIR_AWAIT_CHECK(send_batch());
    co_return nothing{};
  }

  /// The next bytes, or null after an error of the file, which is recorded.
  chunk read_chunk(const planned_file& f, result<folder_sync::live_reader>& file) {
    auto data = file ? file->read(max_chunk) : file.error();
    const auto has_grown = !data ? data.error() : file->at_end() ? file->finish() : false;
    if (!has_grown) {
      skip(f, has_grown.error());
      return nullptr;
    }
    if (*has_grown)
      notes_.count("grew, and are stored up to their earlier length", f.path);
    return std::make_shared<const bytes>(*std::move(data));
  }

  /// Its error is the node's, and ends the run.
  task<nothing> store_when_room(planned_file f) {
    for (;;) {
      WEIR_AWAIT_RESULT(const auto stored, store(f));
      if (stored)
        co_return stored;
      WEIR_AWAIT_CHECK(disk_.pause(stored.error()));
    }
  }

  task<nothing> store(planned_file f) {
    auto file = folder_sync::live_reader::open(f);
    auto data = read_chunk(f, file);
    if (!data)
      co_return nothing{};
    WEIR_AWAIT_CHECK(begin_run());
    new_object object{run_.job.owner, {into_.id, f.path}};
    object.entry.headers = metadata_of_file(f).headers(f.path);
    const bool is_batched = f.size <= put_many_limits::max_file_size && !f.displaces;
    if (!is_batched || batch_bytes_ >= put_many_limits::max_bytes)
      WEIR_AWAIT_CHECK(send_batch());
    if (is_batched) {
      batch_bytes_ += f.size;
      batch_.objects.push_back({std::move(object), std::move(data)});
      batched_.push_back(std::move(f));
      co_return nothing{};
    }
    WEIR_AWAIT_RESULT(const auto room, ask(check_upload_room{f.size}));
    if (!room && room.error().code == errc::disk_full) { // smaller files may still fit
      skip(f, room.error());
      co_return nothing{};
    }
    WEIR_CO_CHECK(room);
    WEIR_AWAIT(const auto writer, collections::open_object_writer(run_.self, run_.services.objects, run_.job.owner));
    md5_stream md5;
    for (bool more = !data->empty(); more;) {
      md5.update(*data);
      WEIR_AWAIT_CHECK(ask_actor(run_.self, folder_write_timeout, writer->actor(), data));
      more = !file->at_end();
      data = more ? read_chunk(f, file) : data;
      if (!data)
        co_return nothing{};
    }
    object.entry.etag = to_hex(md5.current());
    if (f.displaces)
      WEIR_AWAIT_CHECK(ask(collections::displace_request{{{into_.id.value}, f.path}}));
    WEIR_AWAIT_CHECK(ask_actor(run_.self, folder_write_timeout, writer->actor(), finish_object{std::move(object)}));
    count_stored(f);
    co_return nothing{};
  }

  void count_stored(const planned_file& f) {
    outcome_.files += f.is_parent ? 0 : 1;
    outcome_.bytes += f.size;
  }

  /// The run ends if the node refuses every file, as it does when the disk is full.
  task<nothing> send_batch() {
    const auto files = std::exchange(batched_, {});
    if (files.empty())
      co_return nothing{};
    batch_bytes_ = 0;
    WEIR_AWAIT(const auto outcomes, disk_.put(std::exchange(batch_, {})));
    if (std::ranges::none_of(outcomes.entries, [](const auto& entry) { return entry.ok(); }))
      co_return outcomes.entries.at(0).error();
    for (std::size_t i = 0; i < files.size(); ++i) {
      if (const auto& entry = outcomes.entries.at(i))
        count_stored(files[i]);
      else
        skip(files[i], fail(errc::io, entry.error().message));
    }
    co_return nothing{};
  }

  task<nothing> remove_extra_paths() {
    constexpr std::size_t removals_at_once = 500;
    auto& paths = plan_.extra_paths;
    if (!unstored_.empty())
      std::erase_if(paths, [this](const std::string& path) { return may_be_moved(path); });
    WEIR_AWAIT_CHECK(begin_run());
    WEIR_CO_CHECK(collections::check_deletion(*run_.d.look(), into_.id, origin_of_folder(settings_.source),
                                              paths.size(), into_.entries));
    for (std::size_t next = 0; next < paths.size();) {
      collections::remove_many_request request{{into_.id.value}};
      while (next < paths.size() && request.entries.size() < removals_at_once)
        request.entries.push_back({paths[next++]});
      WEIR_AWAIT(const auto removed, ask(std::move(request)));
      for (const auto& item : removed.items)
        if (item.code != errc::none)
          plan_.failures.push_back(fail(item.code, item.message, item.path));
        else if (!item.path.ends_with('/'))
          ++outcome_.deleted;
    }
    co_return nothing{};
  }

  job_run& run_;
  const job_settings& settings_;
  const collection into_; ///< as it was before the run
  folder_sync::plan_options options_;
  folder_sync::sync_plan plan_;
  std::uint64_t number_ = 0; ///< of the collection's run, once that is recorded
  sync_outcome outcome_;
  std::vector<bool> matched_;
  std::set<std::pair<std::uint64_t, std::string>> unstored_; ///< the sizes and times of files that failed or wait
  folder_notes notes_;
  disk_waiter disk_{run_};

  // The small files that have been read and not sent.
  put_small_objects batch_;
  std::vector<planned_file> batched_;
  std::size_t batch_bytes_ = 0;
};

} // namespace

status run_folder(job_run& run) {
  collection made{collection_id{run.d.world.uuid()}, run.job.owner, run.job.settings.target};
  made.created = run.d.world.wall();
  auto create = [made, job = run.job](const records::reader& newest) -> result<transaction_builder> {
    WEIR_CHECK(check_folder_target(newest, job));
    WEIR_TRY(const auto known, collections::find_by_name(newest, made.owner, made.name));
    return known ? transaction_builder{} : collections::create_collection(newest, made, false);
  };
  run.commit(create, [&run, made]() -> status {
    WEIR_TRY(const auto into, collections::find_by_name(*run.d.look(), made.owner, made.name));
    const auto job = std::make_shared<folder_import>(run, into.value_or(made));
    job->run().then([&run, job](const result<std::string>& outcome) { run.finish(outcome); });
    return {};
  });
  return {};
}

} // namespace weir::queue

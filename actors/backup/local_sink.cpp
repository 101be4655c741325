#include "actors/backup/local_sink.hpp"

#include "actors/backup/backup_chunking.hpp"
#include "actors/backup/folder_watcher.hpp"
#include "actors/collections/folder_sync/batch_splitting.hpp"
#include "actors/collections/object_room.hpp"
#include "actors/collections/objects.hpp"
#include "actors/collections/sync_runs.hpp"
#include "actors/collections/version_changes.hpp"
#include "actors/collections/version_requests.hpp"
#include "actors/model/collections/put_many_limits.hpp"
#include "actors/model/contents/disk_wait.hpp"
#include "actors/model/contents/entry_chunker.hpp"
#include "actors/model/verdict/repair_sources.hpp"
#include "actors/store/holdings/room_requests.hpp"
#include "actors/store/holdings/usage.hpp"
#include "actors/support/service/ask.hpp"
#include "actors/support/service/directory.hpp"
#include "messages/support/log.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/hash/md5.hpp"
#include "storage/import/extra_attributes.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/support/real_size.hpp"

#include <fcntl.h>
#include <sys/utsname.h>

namespace weir::queue {

namespace {

constexpr std::chrono::hours folder_write_timeout{24};
constexpr std::size_t max_deferred_files = 10'000;

/// The block store keeps a larger block in a file of its own, whose syncs a few such files in each batch cannot share.
constexpr std::size_t max_small_file = block_store::options{}.small_block;
/// Enough files of one block to fill the lanes of the hash functions, and to share their syncs.
constexpr std::size_t leaf_batch_size = 4 << 20;
/// One is written while the other is committed.
constexpr std::size_t max_sent_batches = 2;

collections::object_metadata metadata_of_file(const folder_sync::planned_file& f) {
  return {f.content_type, f.mtime, {}, {f.mode, f.kind == folder_sync::file_kind::link}, f.change_stamp, f.attributes};
}

/// A backup stays the same source wherever its links lead.
sync_origin origin_of_job(const job_settings& s) {
  utsname machine{};
  ::uname(&machine);
  return {machine.nodename, s.is_backup() ? s.source : resolved_source(s.source), {}};
}

} // namespace

local_sink::local_sink(job_run& run, collection into)
    : run_{run}, into_{std::move(into)}, origin_{origin_of_job(run.job.settings)}, entries_{
                                                                                       [&run] { return run.d.look(); },
                                                                                       into_.id} {}

template <class Request>
task<typename Request::response> local_sink::ask(Request request) const {
  return run_.d.directory->ask(run_.self, Request::service, {}, std::move(request));
}

result<bool> local_sink::needs_source(const content_id& id) const {
  if (!may_need_sources_)
    return false;
  const auto state = run_.d.look();
  WEIR_TRY(const auto found, state->find<content>(id));
  return found ? repair::needs_source(*state, found->value) : result<bool>{false};
}

result<std::optional<folder_sync::stored_file>> local_sink::find(const std::string& path) const {
  WEIR_TRY(const auto* found, entries_.find(path));
  if (found == nullptr)
    return std::optional<folder_sync::stored_file>{};
  const auto& entry = *found;
  const auto header = [&entry](std::string_view name) {
    return std::string{collections::header_of(entry.headers, name)};
  };
  const auto mode = collections::mode_of(entry.headers);
  WEIR_TRY(const bool is_lost, needs_source(entry.content));
  return std::optional{folder_sync::stored_file{
      entry.size, header("x-amz-meta-mtime"), header(folder_sync::change_stamp_header), header(extra_attributes_header),
      entry.cid.text(), entry.etag, header("content-type"), mode.permissions, mode.symlink, is_lost,
      collections::version_id_of(entry), std::string{collections::chunker_of(entry)}}};
}

result<std::string> local_sink::next_path(const std::string& prefix, const std::string& after) const {
  return entries_.next_path(prefix, after);
}

status local_sink::each_file(const std::function<void(const folder_sync::listed_file&)>& visit) const {
  collections::list_query query;
  do {
    WEIR_TRY(const auto page, collections::list(*run_.d.look(), into_.id, query));
    for (const auto& entry : page.entries)
      visit({entry.path, entry.size, entry.cid.text(), collections::header_of(entry.headers, "x-amz-meta-mtime"),
             collections::chunker_of(entry)});
    query.after = page.next;
  } while (!query.after.empty() && !run_.is_stopping());
  return {};
}

/// A run that an event has started is recorded only if it has something to say, because its record is an event too.
task<nothing> local_sink::open(folder_sync::plan_options& options) {
  const auto state = run_.d.look();
  WEIR_TRY(const auto policy, collections::policy_of(*state, into_.id));
  options.keeps_versions = policy.versioning == versioning_state::on;
  WEIR_TRY(options.mount_points, collections::mount_points_of(*state, into_.id, origin_));
  options_ = options;
  // Examining a set costs about as much as examining the contents of eight entries.
  const auto may_need = repair::may_need_sources(*state, into_.owner, 16 + into_.entries / 8);
  may_need_sources_ = !may_need || *may_need; // after a failed read, the content of each entry is examined
  WEIR_TRY(const auto own, runs_of(*state, job_key{run_.job.owner, run_.job.name}, 1));
  trigger_ = own.empty() ? std::string{"request"} : own[0].trigger;
  if (trigger_ == "schedule" || trigger_ == "request")
    return begin_run();
  return nothing{};
}

task<nothing> local_sink::begin_run() {
  if (number_ != 0)
    return nothing{};
  const collections::begin_run_request request{{into_.id.value},
                                               origin_,
                                               options_.deletes,
                                               {},
                                               read_top_attributes(options_.source).text,
                                               folder_sync::entered_mount_points({options_.source, options_.limits})};
  return ask(request).map([this](const collections::run_view& begun) {
    number_ = begun.number;
    return nothing{};
  });
}

task<nothing> local_sink::close(const folder_sync::run_report& report, const status& done) {
  WEIR_CO_TRY(const auto last, collections::last_runs_of(*run_.d.look(), into_.id));
  const auto& outcome = report.outcome;
  const bool has_failed = !done || outcome.failed > 0;
  const bool had_failed = last.incomplete && last.incomplete->origin.folder.empty();
  const bool is_retry = trigger_ == "retry" || trigger_ == "source";
  const bool got_further = had_failed && outcome.reached_end && !last.incomplete->outcome.reached_end;
  const bool has_new_mounts = options_.keeps_versions && options_.deletes && report.mount_points
                              && report.mount_points != options_.mount_points;
  if (has_failed != had_failed || (is_retry && got_further) || (trigger_ == "folder" && has_new_mounts))
    WEIR_AWAIT_CHECK(begin_run());
  if (number_ != 0)
    WEIR_AWAIT_CHECK(ask(collections::end_run_request{{into_.id.value},
                                                      number_,
                                                      outcome,
                                                      report.mount_points,
                                                      outcome.reached_end,
                                                      report.is_backup,
                                                      report.mounted_folders,
                                                      report.deleted_excluded,
                                                      report.allows_deletions}));
  co_return nothing{};
}

task<std::vector<status>> local_sink::copy(std::span<const planned_file> files) {
  entries_.clear();
  WEIR_AWAIT_CHECK(begin_run());
  std::vector<task<collections::collection_entry_view>> requests; // they share their transactions
  requests.reserve(files.size());
  for (const auto& f : files)
    requests.push_back(ask(collections::copy_one_request{
        {{into_.id.value}, f.path}, metadata_of_file(f), {}, f.source, f.source_etag, {}, true, f.source_version}));
  std::vector<status> outcomes;
  for (auto& request : requests) {
    WEIR_AWAIT_RESULT(const auto copied, std::move(request));
    outcomes.push_back(to_status(copied));
  }
  co_return outcomes;
}

status local_sink::check_deletion(const folder_sync::sync_plan& plan) {
  return collections::check_deletion(*run_.d.look(), into_.id, origin_, plan.extra_paths.size(), into_.entries, true);
}

task<std::vector<status>> local_sink::remove(std::span<const std::string> paths) {
  entries_.clear();
  WEIR_AWAIT_CHECK(begin_run());
  collections::remove_many_request request{{into_.id.value}};
  for (const auto& path : paths)
    request.entries.push_back({path});
  WEIR_AWAIT(const auto removed, ask(std::move(request)));
  std::vector<status> outcomes;
  outcomes.reserve(paths.size());
  for (const auto& item : removed.items)
    outcomes.push_back(item.code == errc::none ? status{} : fail(item.code, item.message));
  co_return outcomes;
}

/// A file that is being written waits for the watcher's next run. One that never pauses, such as a log, is stored
/// once in each interval of the schedule, or once a day. Without a watcher, no run would follow.
bool local_sink::must_wait(const planned_file& f) const {
  const auto& settings = run_.job.settings;
  if (settings.no_watch || f.kind != folder_sync::file_kind::file || time_to_settle(f.disk_path).count() == 0)
    return false;
  struct statx about {};
  ::statx(AT_FDCWD, f.disk_path.c_str(), AT_SYMLINK_NOFOLLOW, STATX_BTIME | STATX_ATIME, &about);
  const std::int64_t created = ((about.stx_mask & STATX_BTIME) != 0 ? about.stx_btime : about.stx_atime).tv_sec;
  const auto known = collections::get_entry(*run_.d.look(), into_.id, f.path);
  const auto since = std::max(created, known ? known->value.modified.value / 1000 : 0);
  const auto interval = static_cast<std::int64_t>(settings.every != 0 ? settings.every : 86'400);
  return run_.d.world.wall().value / 1000 - since < interval;
}

/// After an error it waits for the batches that were sent, so that no entry follows the end of its run.
task<nothing> local_sink::store(std::span<planned_file> files, upload_listener& listener) {
  entries_.clear();
  WEIR_AWAIT_RESULT(const auto stored, store_each(files, listener));
  for (auto& sent : std::exchange(sent_batches_, {})) {
    WEIR_AWAIT_RESULT(const auto outcomes, std::move(sent.outcomes));
    for (std::size_t i = 0; outcomes && i < sent.batch.files.size(); ++i)
      finish(*sent.batch.files[i], to_status(outcomes->entries.at(i)), listener);
  }
  co_return stored;
}

task<nothing> local_sink::store_each(std::span<planned_file> files, upload_listener& listener) {
  for (auto& f : files) {
    if (run_.is_stopping())
      co_return fail(errc::cancelled);
    if (const auto valid = collections::check_path(f.path); !valid)
      listener.on_done(f, valid);
    else if (must_wait(f))
      listener.on_postponed(f);
    else
      WEIR_AWAIT_CHECK(store_file(f, listener));
  }
  WEIR_AWAIT_CHECK(flush_batches(listener));
  if (oversized_.size() >= max_deferred_files)
    WEIR_AWAIT_CHECK(store_deferred(listener));
  co_return nothing{};
}

new_object local_sink::object_of(const planned_file& f) const {
  new_object object{run_.job.owner, {into_.id, f.path}};
  object.entry.headers = metadata_of_file(f).headers(f.path);
  return object;
}

void local_sink::finish(const planned_file& f, const status& stored, upload_listener& listener) {
  sent_ += stored ? f.size : 0;
  listener.on_done(f, stored);
}

task<nothing> local_sink::store_file(planned_file& f, upload_listener& listener) {
  if (f.displaces)
    return send_alone(f, listener);
  auto data = folder_sync::read_small_file(f, max_chunk);
  if (!data) {
    finish(f, data.error(), listener);
    return nothing{};
  }
  if (!*data)
    return send_alone(f, listener);
  auto& batch = f.size <= max_small_file ? small_ : leaves_;
  batch.size += f.size;
  batch.request.objects.push_back({object_of(f), std::make_shared<const bytes>(**std::move(data))});
  batch.files.push_back(&f);
  if (small_.files.size() == put_many_limits::max_files || small_.size >= put_many_limits::max_bytes)
    return send_batch(small_, listener);
  if (leaves_.size >= leaf_batch_size)
    return send_batch(leaves_, listener);
  return nothing{};
}

task<nothing> local_sink::flush_batches(upload_listener& listener) {
  WEIR_AWAIT_CHECK(send_batch(small_, listener));
  WEIR_AWAIT_CHECK(send_batch(leaves_, listener));
  while (!sent_batches_.empty())
    WEIR_AWAIT_CHECK(finish_oldest_batch(listener));
  co_return nothing{};
}

task<nothing> local_sink::send_batch(file_batch& open, upload_listener& listener) {
  if (open.files.empty())
    co_return nothing{};
  WEIR_AWAIT_CHECK(begin_run());
  auto outcomes = ask_actor(run_.self, folder_write_timeout, run_.services.objects, open.request);
  sent_batches_.push_back({std::exchange(open, {}), std::move(outcomes)});
  if (sent_batches_.size() > max_sent_batches)
    WEIR_AWAIT_CHECK(finish_oldest_batch(listener));
  co_return nothing{};
}

/// A larger file that is refused is sent again alone, because it may fit where the batch does not, or wait for its
/// room. The run ends if the node refuses every small file of a batch, as it does when the disk is full.
task<nothing> local_sink::finish_oldest_batch(upload_listener& listener) {
  auto sent = std::move(sent_batches_.front());
  sent_batches_.pop_front();
  const auto& files = sent.batch.files;
  const bool is_small = files.front()->size <= max_small_file;
  WEIR_AWAIT_RESULT(auto outcomes, std::move(sent.outcomes));
  if (is_small && !outcomes) {
    while (!sent_batches_.empty()) // they hold room
      WEIR_AWAIT_CHECK(finish_oldest_batch(listener));
    WEIR_AWAIT(outcomes, put_when_room(std::move(sent.batch.request)));
  }
  if (is_small && std::ranges::none_of(outcomes->entries, [](const auto& entry) { return entry.ok(); }))
    co_return outcomes->entries.at(0).error();
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (const auto stored = outcomes ? to_status(outcomes->entries.at(i)) : outcomes.error(); stored || is_small)
      finish(*files[i], stored, listener);
    else if (run_.is_stopping())
      co_return fail(errc::cancelled);
    else
      WEIR_AWAIT_CHECK(send_alone(*files[i], listener));
  }
  co_return nothing{};
}

task<object_outcomes> local_sink::put_when_room(put_small_objects batch) {
  for (;;) {
    WEIR_AWAIT_RESULT(auto outcomes, ask_actor(run_.self, folder_write_timeout, run_.services.objects, batch));
    if (outcomes)
      co_return std::move(outcomes);
    if (folder_sync::may_fit_in_halves(outcomes.error(), batch.objects.size()))
      break;
    WEIR_AWAIT_CHECK(wait_for_room(outcomes.error(), collections::room_to_store(batch.objects)));
  }
  const auto middle = batch.objects.begin() + std::ssize(batch.objects) / 2;
  put_small_objects rest;
  rest.objects.assign(middle, batch.objects.end());
  batch.objects.erase(middle, batch.objects.end());
  WEIR_AWAIT(auto first, put_when_room(std::move(batch)));
  WEIR_AWAIT_RESULT(const auto second, put_when_room(rest));
  for (std::size_t i = 0; i < rest.objects.size(); ++i)
    first.entries.push_back(second ? second->entries.at(i) : result<collection_entry>{second.error()});
  co_return first;
}

task<nothing> local_sink::send_alone(planned_file& f, upload_listener& listener) {
  // The files before it must not wait for a long upload, and it may displace one of them.
  if (f.displaces || f.size >= min_large_file)
    WEIR_AWAIT_CHECK(flush_batches(listener));
  WEIR_CO_TRY(const bool is_in_stretches, has_stretches(f));
  for (bool fits = !is_in_stretches; fits;) {
    WEIR_AWAIT_RESULT(const auto sent, stream(f, listener));
    const auto outcome = sent ? sent->stored : status{sent.error()};
    const bool lacks_room = !outcome && (outcome.error().code == errc::disk_full || is_disk_wait(outcome.error()));
    if (lacks_room && (!sent_batches_.empty() || !small_.files.empty())) { // a sent batch holds more than it will need
      WEIR_AWAIT_CHECK(flush_batches(listener));
    } else if (!outcome && accounts::is_disk_full(outcome.error()) && can_use_stretches(f)) {
      fits = false;
    } else if (!sent) {
      WEIR_AWAIT_CHECK(wait_for_room(sent.error(), estimate_real_size(f.disk_path, f.size)));
    } else if (!folder_sync::take_retry(f, outcome)) {
      finish(f, outcome, listener);
      co_return nothing{};
    }
  }
  oversized_.push_back(f);
  co_return nothing{};
}

task<local_sink::file_outcome> local_sink::stream(planned_file& f, upload_listener& listener) {
  auto file = folder_sync::live_reader::open(f);
  if (!file)
    co_return file_outcome{file.error()};
  const auto real_size = estimate_real_size(f.disk_path, f.size);
  WEIR_AWAIT_RESULT(const auto room, ask(check_upload_room{.size = real_size, .max_hold = {}}));
  if (!room && room.error().code == errc::disk_full) // smaller files may still fit
    co_return file_outcome{room.error()};
  WEIR_CO_CHECK(room);
  WEIR_CO_TRY(const auto chunker, chunker_for(*run_.d.look(), run_.d.archive.get(), into_, f.path, f.size));
  WEIR_AWAIT(const auto writer,
             collections::open_object_writer(run_.self, run_.services.objects, run_.job.owner, chunker));
  md5_stream md5;
  std::optional<task<nothing>> writing; // of the previous chunk, while the next is read
  do {
    auto data = file->at_end() && writing ? bytes{} : file->read(max_chunk);
    if (!data)
      co_return file_outcome{data.error()};
    md5.update(*data);
    listener.on_read(file->position());
    const chunk next = std::make_shared<const bytes>(*std::move(data));
    WEIR_AWAIT_RESULT(const auto written, std::exchange(writing, std::nullopt).value_or(nothing{}));
    if (!written && real_size < f.size && written.error().code == errc::disk_full && written.error().limit.empty())
      co_return file_outcome{written.error()}; // the estimate was too low
    WEIR_CO_CHECK(written);
    if (!next->empty())
      writing.emplace(ask_actor(run_.self, folder_write_timeout, writer->actor(), next));
  } while (writing || !file->at_end());
  auto object = object_of(f);
  object.entry.etag = to_hex(md5.current());
  WEIR_AWAIT_CHECK(begin_run());
  if (f.displaces)
    WEIR_AWAIT_CHECK(ask(collections::displace_request{{{into_.id.value}, f.path}}));
  WEIR_AWAIT_CHECK(ask_actor(run_.self, folder_write_timeout, writer->actor(), finish_object{std::move(object)}));
  co_return file_outcome{};
}

/// Waits for the room of `size` bytes if `why` says that it will come, and otherwise ends with that error. The log and
/// the condition `data-waiting` say what the job waits for.
task<nothing> local_sink::wait_for_room(error why, std::uint64_t size) {
  if (!is_disk_wait(why) || run_.is_stopping())
    co_return why;
  if (std::exchange(logged_wait_, why.message) != why.message)
    spdlog::info("Job {} waits. {}", run_.job.name, why.message);
  const await_upload_room request{size, run_.cancelled};
  WEIR_AWAIT(const bool has_waited, ask(request));
  if (!has_waited)
    WEIR_AWAIT_CHECK(delay(run_.self, run_.d.commits.timer, contended_room_delay));
  co_return nothing{};
}

} // namespace weir::queue

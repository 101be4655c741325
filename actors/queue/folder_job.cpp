// The kind folder: copies the new and changed files of a folder into a collection. Small files go in batches.
#include "actors/collections/put_many_limits.hpp"
#include "actors/collections/version_changes.hpp"
#include "actors/content/verdict.hpp"
#include "actors/queue/folder_watcher.hpp"
#include "actors/queue/job_run.hpp"
#include "storage/hash/md5.hpp"
#include "storage/support/data_folder_guard.hpp"
#include "storage/support/file.hpp"

#include <caf/send.hpp>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace weir::queue {

namespace {

/// A file is unchanged if its size and this header are. Whole seconds would miss a quick second write.
constexpr std::string_view modified_header = "x-amz-meta-mtime";
constexpr std::uint64_t max_noted_folders = 10;

std::string modification_time(const struct stat& s) {
  return std::to_string(s.st_mtim.tv_sec) + "." + std::to_string(1'000'000'000 + s.st_mtim.tv_nsec).substr(1);
}

class folder_import : public std::enable_shared_from_this<folder_import> {
public:
  folder_import(job_run& run, collection_id into) : run_{run}, into_{std::move(into)} {}

  status start() {
    WEIR_CHECK(check_outside_data_folders(run_.job.settings.source));
    at_ = {run_.job.settings.source, std::filesystem::directory_options::skip_permission_denied, walk_error_};
    return next_file();
  }

private:
  status next_file() {
    while (!walk_error_ && at_ != end(at_) && !run_.is_stopping()) {
      path_ = at_->path();
      if (std::error_code ignored;
          !at_->is_symlink(ignored) && at_->is_directory(ignored) && is_data_folder(path_.string())) {
        at_.disable_recursion_pending();
        if (++data_folders_ <= max_noted_folders)
          left_out_ += " " + data_folder_note(path_.string());
      }
      at_.increment(walk_error_);
      const auto opened = open_if_changed();
      if (!opened)
        skip(path_, opened.error());
      else if (*opened && !is_batchable())
        return send_batch(&folder_import::send_file);
      else if (*opened)
        add_to_batch();
      if (batch_.objects.size() == put_many_limits::max_files || batch_bytes_ >= put_many_limits::max_bytes)
        return send_batch(&folder_import::next_file);
    }
    if (!batch_.objects.empty())
      return send_batch(&folder_import::next_file);
    if (walk_error_)
      return os_error(walk_error_.value(), "Cannot read the folder", run_.job.settings.source);
    auto summary = "Stored " + std::to_string(stored_) + " files." + left_out_;
    if (unfinished_ > 0)
      summary += " " + std::to_string(unfinished_) + " are still being written, such as " + last_unfinished_ + ".";
    if (skipped_ > 0)
      return fail(errc::io, summary + " " + std::to_string(skipped_) + " failed. " + problem_);
    run_.finish(summary);
    return {};
  }

  void skip(const std::filesystem::path& file, const error& why) {
    ++skipped_;
    problem_ = file.string() + ": " + why.message;
  }

  bool is_lost(const collection_entry& entry) const {
    const auto stored = run_.d.look()->get<content>(entry.content);
    return stored && verdict_of(stored->value) == data_verdict::lost;
  }

  result<bool> open_if_changed() {
    if (::lstat(path_.c_str(), &facts_) != 0)
      return false;
    if (S_ISDIR(facts_.st_mode) && path_.filename() != "lost+found"
        && ::faccessat(AT_FDCWD, path_.c_str(), R_OK | X_OK, AT_EACCESS) != 0 && errno == EACCES)
      return os_error(EACCES, "The folder cannot be read", path_);
    if (!S_ISREG(facts_.st_mode))
      return false;
    entry_ = {into_, path_.lexically_relative(run_.job.settings.source).string()};
    entry_.headers = {{std::string{modified_header}, modification_time(facts_)}};
    collections::set_mode(entry_.headers, {facts_.st_mode & ALLPERMS});
    WEIR_CHECK(collections::check_path(entry_.path));
    const auto known = collections::get_entry(*run_.d.look(), into_, entry_.path);
    if (known && known->value.size == static_cast<std::uint64_t>(facts_.st_size)
        && collections::header_of(known->value.headers, modified_header) == entry_.headers[0].value
        && !is_lost(known->value))
      return false;
    if (time_to_settle(path_).count() > 0) { // the watcher starts another run when it is closed or has settled
      ++unfinished_;
      last_unfinished_ = entry_.path;
      return false;
    }
    WEIR_TRY(file_, open_descriptor(path_, O_RDONLY | O_NOFOLLOW | O_NONBLOCK));
    offset_ = 0;
    md5_.emplace();
    return true;
  }

  bool is_batchable() const {
    if (static_cast<std::uint64_t>(facts_.st_size) > put_many_limits::max_file_size)
      return false;
    const auto in_the_way = collections::paths_in_the_way(*run_.d.look(), into_, entry_.path, 1);
    return in_the_way && in_the_way->empty();
  }

  void add_to_batch() {
    const auto data = read_chunk();
    if (!data)
      return skip(path_, data.error());
    batch_bytes_ += (*data)->size();
    batch_.objects.push_back({{run_.job.owner, entry_}, *data});
    batch_paths_.push_back(path_);
  }

  /// Continues with `next`. The run ends if the node refuses every file, as it does when the disk is full.
  status send_batch(status (folder_import::*next)()) {
    if (batch_.objects.empty())
      return (this->*next)();
    batch_bytes_ = 0;
    auto count = [me = shared_from_this(), next](const result<object_outcomes>& outcomes) -> status {
      if (!outcomes)
        return outcomes.error();
      const auto paths = std::exchange(me->batch_paths_, {});
      const auto stored_before = me->stored_;
      for (std::size_t i = 0; i < paths.size(); ++i) {
        if (const auto& entry = outcomes->entries.at(i))
          ++me->stored_;
        else
          me->skip(paths[i], entry.error());
      }
      return me->stored_ > stored_before ? std::invoke(next, *me) : outcomes->entries.front().error();
    };
    return run_.ask<object_outcomes>(run_.services.objects, count, std::exchange(batch_, {}));
  }

  status send_file() {
    auto begin = [me = shared_from_this()](const result<opened_object>& opened) -> status {
      if (!opened)
        return opened.error();
      me->writer_ = opened->writer;
      me->run_.on_exit = [writer = me->writer_] { caf::anon_send(writer, atom::abort_v); };
      return me->send_chunk();
    };
    return run_.ask<opened_object>(run_.services.objects, begin, open_object{run_.job.owner});
  }

  /// The next bytes of the current file, which are empty at its end.
  result<chunk> read_chunk() {
    const auto size = static_cast<std::uint64_t>(facts_.st_size);
    bytes data(std::min<std::uint64_t>(max_chunk, size - offset_));
    WEIR_TRY(const auto read, read_at(file_.get(), data, offset_, path_));
    struct stat now {};
    const bool steady = ::fstat(file_.get(), &now) == 0 && now.st_size == facts_.st_size
                        && modification_time(now) == modification_time(facts_);
    if (read != data.size() || !steady)
      return fail(errc::changed, "The file changed while it was read.");
    offset_ += read;
    return std::make_shared<const bytes>(std::move(data));
  }

  status send_chunk() {
    const auto data = read_chunk();
    if (!data) {
      caf::anon_send(writer_, atom::abort_v);
      skip(path_, data.error());
      return next_file();
    }
    if ((*data)->empty())
      return finish_file();
    md5_->update(**data);
    auto go_on = [me = shared_from_this()](const result<nothing>& written) {
      return written ? me->send_chunk() : written.error();
    };
    return run_.ask<nothing>(writer_, go_on, *data);
  }

  /// First deletes what a file that became a folder, or a folder that became a file, has left in the collection.
  status finish_file() {
    WEIR_TRY(const auto in_the_way, collections::paths_in_the_way(*run_.d.look(), into_, entry_.path, 1));
    if (!in_the_way.empty()) {
      auto displace = [me = shared_from_this()](const records::reader& newest) {
        const auto& d = me->run_.d;
        return collections::remove_entries_in_the_way(newest, me->into_, me->entry_.path,
                                                      {d.clock->now(), d.world.wall()});
      };
      run_.commit(displace, [me = shared_from_this()] { return me->finish_file(); });
      return {};
    }
    entry_.etag = to_hex(md5_->current());
    auto count = [me = shared_from_this()](const result<collection_entry>& entry) -> status {
      if (!entry)
        return entry.error();
      ++me->stored_;
      return me->next_file();
    };
    return run_.ask<collection_entry>(writer_, count, finish_object{{run_.job.owner, entry_}});
  }

  job_run& run_;
  collection_id into_;
  std::filesystem::recursive_directory_iterator at_;
  std::error_code walk_error_;
  std::uint64_t stored_ = 0, skipped_ = 0, unfinished_ = 0, data_folders_ = 0;
  std::string problem_, last_unfinished_, left_out_;

  // The small files that have been read and not sent.
  put_small_objects batch_;
  std::vector<std::filesystem::path> batch_paths_;
  std::size_t batch_bytes_ = 0;

  // The current file.
  std::filesystem::path path_;
  struct stat facts_ {};
  file_descriptor file_;
  std::uint64_t offset_ = 0;
  std::optional<md5_stream> md5_;
  collection_entry entry_;
  object_writer_actor writer_;
};

} // namespace

status run_folder(job_run& run) {
  collection made{collection_id{run.d.world.uuid()}, run.job.owner, run.job.settings.target};
  made.created = run.d.world.wall();
  auto create = [made](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto known, collections::find_by_name(newest, made.owner, made.name));
    return known ? transaction_builder{} : collections::create_collection(newest, made, false);
  };
  run.commit(create, [&run, made]() -> status {
    WEIR_TRY(const auto into, collections::find_by_name(*run.d.look(), made.owner, made.name));
    return std::make_shared<folder_import>(run, into ? into->id : made.id)->start();
  });
  return {};
}

} // namespace weir::queue

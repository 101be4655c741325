#include "node/cli/trees/tree_download.hpp"

#include "node/cli/commands/shared.hpp"
#include "node/cli/crew.hpp"
#include "node/cli/tools/target_check.hpp"
#include "node/cli/trees/file_batch.hpp"

#include <algorithm>
#include <set>

#include <fcntl.h>
#include <sys/file.h>

namespace weir::cli {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t parallel_downloads = 8;
constexpr std::uint64_t max_named_failures = 8;

/// Each tree checks its names too. This check makes the promise of the header independent of them.
status check_relative_path(const std::string& path) {
  if (!is_safe_path(path))
    return fail(errc::invalid_path, "The stored path is not a valid file name.", printable(path));
  return {};
}

/// Refuses a link to a folder.
status make_real_folder(const fs::path& at) {
  WEIR_CHECK(target_check{false}.folder(at));
  std::error_code code;
  fs::create_directories(at, code);
  return code ? fail(errc::io, "The folder cannot be created: " + code.message() + ".", at.string()) : status{};
}

result<file_descriptor> open_real_folder(const fs::path& at) {
  return open_descriptor(at, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
}

/// Whether `unfinished_name` can have made the name.
bool is_unfinished_name(std::string_view name) {
  constexpr std::string_view prefix = ".weir-", suffix = ".part";
  constexpr std::size_t digits = 12;
  return name.size() == prefix.size() + digits + suffix.size() && name.starts_with(prefix) && name.ends_with(suffix)
         && name.substr(prefix.size(), digits).find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

/// Deletes the unfinished files that a killed command has left in a folder. A running command has a lock on its own.
void remove_unfinished_files(const fs::path& folder) {
  std::error_code code;
  for (fs::directory_iterator next{folder.empty() ? "." : folder, code}; !code && next != fs::directory_iterator{};
       next.increment(code)) {
    if (!is_unfinished_name(next->path().filename().native()))
      continue;
    const auto file = open_descriptor(next->path(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    if (file && ::flock(file->get(), LOCK_SH | LOCK_NB) == 0)
      ::unlink(next->path().c_str());
  }
}

error differs_from_stored(const fs::path& at) {
  return fail(errc::already_exists, "The local file differs. Pass --force to overwrite it.", at.string());
}

} // namespace

tree_download::tree_download(context& c, stored_tree& tree, progress& bar)
    : c_{c}, tree_{tree}, reader_{tree}, force_{c.given().has("force")}, continues_{c.given().has("continue")},
      attributes_{c.given().has("all-attributes")}, bar_{bar} {}

tree_download::~tree_download() {
  for (const auto& warning : attributes_.warnings())
    c_.note(warning);
}

status tree_download::write_named_file(const tree_entry& file, const std::string& out, byte_range range) {
  if (continues_ && out != "-")
    remove_unfinished_files(fs::path{out}.parent_path());
  return save(c_.node(), file, out, true, range);
}

status tree_download::write_file(const tree_entry& file, const fs::path& out, byte_range range) {
  if (continues_)
    remove_unfinished_files(out.parent_path());
  return save(c_.node(), file, out, false, range);
}

/// An equal size and modification time decide. Otherwise the bytes are compared, unless the entry has no time and no
/// CID either: that would download it.
result<bool> tree_download::is_present(client& node, const tree_entry& file, const fs::path& out, bool is_named) {
  struct stat local {};
  if (out == "-" || (is_named ? ::stat(out.c_str(), &local) : ::lstat(out.c_str(), &local)) != 0
      || !S_ISREG(local.st_mode))
    return false;
  const auto& mtime = file.attributes.mtime;
  bool same = file.size == static_cast<std::uint64_t>(local.st_size)
              && (mtime ? mtime->seconds == local.st_mtim.tv_sec && mtime->nanoseconds == local.st_mtim.tv_nsec
                        : file.cid.empty());
  if (!same) {
    WEIR_TRY(same, reader_.is_same_file(node, file, out, true));
  }
  if (!same && !force_)
    return differs_from_stored(out);
  return same;
}

status tree_download::save(client& node, const tree_entry& file, const fs::path& out, bool is_named, byte_range range) {
  WEIR_TRY(const bool present, continues_ ? is_present(node, file, out, is_named) : false);
  if (present) {
    note_written(file, out);
    const std::lock_guard lock{mutex_};
    ++skipped_;
    return {};
  }
  if (!is_named)
    WEIR_CHECK(target_check{force_}.file(out, 0));
  std::error_code ignored;
  const bool replaces = fs::exists(out, ignored);
  WEIR_TRY(const auto output, is_named ? whole_output::open(out.string(), force_) : whole_output::inside(out, force_));
  const bool keeps_attributes =
      !output->part().empty() && range.offset == 0 && range.max_length >= file.size.value_or(0);
  if (keeps_attributes) // a private file is private while it is written
    attribute_restorer::protect(output->descriptor(), file);
  const bool is_sparse = keeps_attributes && extra_of(file).is_sparse;
  std::uint64_t written = 0;
  const auto write = [&](bytes_view data) -> status {
    WEIR_CHECK(is_sparse ? write_sparse(output->descriptor(), data, written, out) : output->write(data));
    written += data.size();
    const std::lock_guard lock{mutex_};
    bar_.update(bytes_ += data.size());
    return {};
  };
  WEIR_CHECK(reader_.read(node, file, write, range));
  if (keeps_attributes)
    attributes_.apply(output->descriptor(), file);
  WEIR_CHECK(replaces ? output->finish() : output->finish_soon()); // a power loss must not cost the old file
  note_written(file, out);
  const std::lock_guard lock{mutex_};
  if (!file.is_unixfs)
    c_.note((file.path.empty() ? file.cid : file.path)
            + " is not UnixFS, so only its own block is written. `weir dag export` also writes the blocks that it "
              "links to.");
  ++files_;
  return {};
}

/// A file without a name changes its folder once, where a temporary name does so three times. It needs a recorded mode,
/// because Linux before 6.0 may ignore the umask for it.
bool tree_download::save_prefetched(client& node, const tree_entry& file, const fs::path& out) {
  if (!file.prefetched || force_ || !file.attributes.mode || extra_of(file).is_sparse)
    return false;
  const file_descriptor unnamed{::open(out.parent_path().c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600)};
  if (unnamed.get() < 0
      || !reader_.read(node, file, [&](bytes_view data) { return write_all(unnamed.get(), data, out); }))
    return false;
  attributes_.apply(unnamed.get(), file);
  const auto handle = "/proc/self/fd/" + std::to_string(unnamed.get()); // the first call may need a privilege
  if (::linkat(unnamed.get(), "", AT_FDCWD, out.c_str(), AT_EMPTY_PATH) != 0
      && ::linkat(AT_FDCWD, handle.c_str(), AT_FDCWD, out.c_str(), AT_SYMLINK_FOLLOW) != 0)
    return false;
  note_written(file, out);
  const std::lock_guard lock{mutex_};
  bar_.update(bytes_ += file.prefetched->size());
  ++files_;
  return true;
}

status tree_download::write_link(const tree_entry& link, const fs::path& out) {
  WEIR_TRY(const auto target, reader_.link_target(c_.node(), link));
  if (target.empty() || target.find('\0') != std::string::npos)
    return fail(errc::invalid_path, "The target of the symbolic link is empty or contains NUL.", out.string());
  if (std::error_code missing; continues_ && fs::read_symlink(out, missing).native() == target) {
    ++skipped_;
    return {};
  }
  WEIR_CHECK(check_replaceable(out));
  WEIR_TRY(const auto folder, open_descriptor(out.has_parent_path() ? out.parent_path() : ".", O_RDONLY | O_DIRECTORY));
  WEIR_CHECK(put_link(folder.get(), target, out.filename().string(), force_));
  attributes_.apply_to_link(out, link);
  note_written(link, out);
  ++files_;
  return {};
}

void tree_download::note_written(const tree_entry& entry, const fs::path& out) {
  if (auto key = hard_link_key(entry); !key.empty()) {
    const std::lock_guard lock{mutex_};
    linkable_.insert_or_assign(std::move(key), out);
  }
}

status tree_download::write_further_name(const tree_entry& entry, const fs::path& out) {
  const auto first = linkable_.find(hard_link_key(entry));
  std::error_code missing;
  const bool may_stay =
      first != linkable_.end() && continues_
      && (force_ ? fs::equivalent(first->second, out, missing) : fs::exists(fs::symlink_status(out, missing)));
  if (first != linkable_.end() && !may_stay) {
    WEIR_CHECK(target_check{force_}.file(out, 0));
    const auto part = out.parent_path() / unfinished_name();
    if (entry.type == entry_type::file && fs::exists(out, missing)) // a power loss must not cost the old file
      if (const auto file = open_descriptor(first->second, O_RDONLY | O_NOFOLLOW))
        WEIR_CHECK(sync_file(file->get(), first->second));
    if (::linkat(AT_FDCWD, first->second.c_str(), AT_FDCWD, part.c_str(), 0) == 0) {
      auto named = give_name(AT_FDCWD, part, out, force_);
      ::unlink(part.c_str()); // it stays if `out` was the same file already
      files_ += named ? 1 : 0;
      return named;
    }
    attributes_.note_dropped("hard links", entry);
  }
  return entry.type == entry_type::link ? write_link(entry, out) : save(c_.node(), entry, out, false, {});
}

status tree_download::check_folder(const fs::path& out) {
  target_check places{force_};
  std::set<std::string> linked;
  WEIR_CHECK(places.folder(out));
  const auto listed = tree_.walk(c_.node(), [&](const tree_entry& entry) -> result<bool> {
    if (!entry.problem)
      return false;
    WEIR_CHECK(check_relative_path(entry.path));
    const auto to = out / entry.path;
    if (entry.type == entry_type::folder)
      return places.folder(to);
    if (entry.type == entry_type::link && !entry.target && entry.size)
      WEIR_CHECK(check_target_size(*entry.size, to));
    const auto key = hard_link_key(entry);
    const bool needs_room =
        entry.type == entry_type::file && !extra_of(entry).is_sparse && (key.empty() || linked.insert(key).second);
    if (std::error_code missing; !continues_ || !fs::exists(fs::symlink_status(to, missing)))
      WEIR_CHECK(places.file(to, needs_room ? entry.size.value_or(0) : 0));
    return false;
  });
  if (!listed && places.needs_force() && can_continue())
    return fail(errc::already_exists, listed.error().message + " --continue writes only what is missing.",
                listed.error().value);
  return listed ? places.room(out) : listed;
}

status tree_download::make_folders(const fs::path& out, const std::string& path) {
  if (path.empty() || path == last_folder_)
    return {};
  for (std::size_t end = 0; end != std::string::npos;) {
    end = path.find('/', end + 1);
    WEIR_CHECK(make_real_folder(out / path.substr(0, end)));
  }
  last_folder_ = path;
  return {};
}

/// Runs before anything is written into the folder, so that a private folder is private from the start.
void tree_download::prepare_folder(const fs::path& at, const tree_entry& folder) const {
  if (const auto opened = open_real_folder(at))
    attribute_restorer::protect(opened->get(), folder);
  if (continues_)
    remove_unfinished_files(at);
}

void tree_download::queue_files(crew& workers, std::vector<tree_entry> files, const fs::path& out) {
  workers.add([this, files = std::move(files), out](client& node) {
    for (const auto& file : files)
      if (record(node, file, {}) && !save_prefetched(node, file, out / file.path))
        (void)record(node, file, save(node, file, out / file.path, false, {}));
  });
}

status tree_download::write_folder(const tree_entry& top, const fs::path& out) {
  std::vector<tree_entry> links, folders{top};
  std::set<std::string> linked;
  if (std::error_code missing; fs::exists(out, missing)) {
    WEIR_CHECK(check_folder(out));
    if (!fs::is_empty(out, missing)) { // it has other files too, as the home folder does
      auto& own = folders.front();
      if (own.attributes.mode && *own.attributes.mode != static_cast<unsigned>(fs::status(out, missing).permissions()))
        attributes_.note_dropped("the mode, because the folder already had files", top);
      else if (!extra_of(own).xattrs.empty())
        attributes_.note_dropped("attributes, because the folder already had files", top);
      own.attributes.mode.reset();
      own.extra.clear();
    }
  }
  WEIR_CHECK(make_real_folder(out));
  prepare_folder(out, folders.front());
  crew workers{c_.node(), parallel_downloads};
  file_batch batch{tree_.batch_dataset()};
  const auto receive = [&](std::vector<tree_entry> files) {
    queue_files(workers, std::move(files), out);
    return record(c_.node(), top, {});
  };
  const auto take_file = [&](const tree_entry& file) {
    if (std::error_code missing; !batch.accepts(file) || (continues_ && fs::exists(out / file.path, missing)))
      return queue_files(workers, {file}, out);
    if (!batch.has_room_for(file))
      batch.fetch(c_.node(), receive);
    batch.add(file);
  };
  const auto is_first_name = [&](const tree_entry& file) {
    const auto key = hard_link_key(file);
    std::error_code missing; // --continue prefers a name that is there
    return key.empty() || ((!continues_ || fs::exists(out / file.path, missing)) && linked.insert(key).second);
  };
  const auto take = [&](const tree_entry& entry) -> status {
    if (!entry.problem)
      return entry.problem;
    WEIR_CHECK(check_relative_path(entry.path));
    const bool is_folder = entry.type == entry_type::folder;
    WEIR_CHECK(make_folders(out, is_folder ? entry.path : fs::path{entry.path}.parent_path().string()));
    if (is_folder)
      prepare_folder(out / entry.path, entry);
    if (entry.type == entry_type::file && is_first_name(entry))
      take_file(entry);
    else if (!is_folder || !entry.attributes.empty())
      (is_folder ? folders : links).push_back(entry);
    return {};
  };
  const auto listed = tree_.walk(c_.node(), [&](const tree_entry& entry) -> result<bool> {
    WEIR_CHECK(record(c_.node(), entry, take(entry)));
    return true;
  });
  if (record(c_.node(), top, {})) // no error has ended the download
    batch.fetch(c_.node(), receive);
  workers.finish();
  if (!listed || !fatal_)
    return listed ? fatal_ : listed;
  std::ranges::stable_sort(links, {}, &tree_entry::type); // symbolic links come after all files
  for (const auto& link : links)
    WEIR_CHECK(record(c_.node(), link, write_further_name(link, out / link.path)));
  // Last and from the inside, because writing into a folder changes its time, and its mode can forbid entering it.
  for (auto folder = folders.rbegin(); folder != folders.rend(); ++folder)
    if (const auto opened = open_real_folder(out / folder->path))
      attributes_.apply(opened->get(), *folder);
  return outcome();
}

status tree_download::record(client& node, const tree_entry& entry, const status& outcome) {
  status fatal;
  if (!outcome) {
    const auto code = outcome.error().code;
    const bool is_odd_entry = !entry.problem || (entry.type == entry_type::link && code == errc::invalid_path);
    if (concerns_one_path(outcome.error()))
      fatal = tree_.check_reachable(node);
    else if (!is_odd_entry && !(continues_ && code == errc::already_exists && entry.type != entry_type::folder))
      fatal = outcome;
  }
  const std::lock_guard lock{mutex_};
  if (fatal_)
    fatal_ = fatal;
  if (!outcome && ++failures_ == 1)
    first_failure_ = outcome.error();
  if (!outcome && failures_ <= max_named_failures)
    failed_paths_ += " " + entry.path + ": " + outcome.error().message;
  return fatal_;
}

status tree_download::outcome() const {
  if (failures_ == 0)
    return {};
  return fail(first_failure_.code,
              counted(failures_, "path") + " could not be retrieved; the others were written."
                  + (can_continue() ? " --continue retries only what is missing." : "") + failed_paths_
                  + (failures_ > max_named_failures ? " …" : ""),
              first_failure_.value);
}

} // namespace weir::cli

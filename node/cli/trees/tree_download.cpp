#include "node/cli/trees/tree_download.hpp"

#include "node/cli/commands/shared.hpp"
#include "node/cli/crew.hpp"
#include "node/cli/tools/keep_attributes.hpp"
#include "node/cli/tools/target_check.hpp"
#include "node/cli/trees/file_batch.hpp"

#include <algorithm>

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

void restore_folder_attributes(const fs::path& at, const unixfs::attributes& attributes) {
  if (const auto opened = open_descriptor(at, O_RDONLY | O_DIRECTORY | O_NOFOLLOW))
    keep_attributes(opened->get(), attributes, S_IRWXU);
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
    : c_{c}, tree_{tree}, reader_{tree}, force_{c.given().has("force")},
      continues_{c.given().has("continue")}, bar_{bar} {}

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
    keep_attributes(output->descriptor(), file.attributes, 0);
  const auto write = [&](bytes_view data) -> status {
    WEIR_CHECK(output->write(data));
    const std::lock_guard lock{mutex_};
    bar_.update(bytes_ += data.size());
    return {};
  };
  WEIR_CHECK(reader_.read(node, file, write, range));
  if (keeps_attributes)
    keep_attributes(output->descriptor(), file.attributes, 0);
  WEIR_CHECK(replaces ? output->finish() : output->finish_soon()); // a power loss must not cost the old file
  const std::lock_guard lock{mutex_};
  if (!file.is_unixfs)
    c_.note((file.path.empty() ? file.cid : file.path)
            + " is not UnixFS, so only its own block is written. `weir dag export` also writes the blocks that it "
              "links to.");
  ++files_;
  return {};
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
  if (const auto& mtime = link.attributes.mtime) {
    const std::array<timespec, 2> times{{{0, UTIME_OMIT}, {mtime->seconds, static_cast<long>(mtime->nanoseconds)}}};
    (void)!::utimensat(folder.get(), out.filename().c_str(), times.data(), AT_SYMLINK_NOFOLLOW);
  }
  ++files_;
  return {};
}

status tree_download::check_folder(const fs::path& out) {
  target_check places{force_};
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
    if (std::error_code missing; !continues_ || !fs::exists(fs::symlink_status(to, missing)))
      WEIR_CHECK(places.file(to, entry.type == entry_type::link ? 0 : entry.size.value_or(0)));
    return false;
  });
  if (!listed && listed.error().message == already_taken(out).message && can_continue())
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
void tree_download::prepare_folder(const fs::path& at, const unixfs::attributes& attributes) const {
  if (attributes.mode)
    restore_folder_attributes(at, attributes);
  if (continues_)
    remove_unfinished_files(at);
}

void tree_download::queue_files(crew& workers, std::vector<tree_entry> files, const fs::path& out) {
  const auto shared = std::make_shared<const std::vector<tree_entry>>(std::move(files));
  for (std::size_t first = 0; first < std::min(parallel_downloads, shared->size()); ++first)
    workers.add([this, shared, first, out](client& node) {
      for (auto i = first; i < shared->size(); i += parallel_downloads)
        if (const auto& file = (*shared)[i]; record(node, file, {}))
          (void)record(node, file, save(node, file, out / file.path, false, {}));
    });
}

status tree_download::write_folder(const tree_entry& top, const fs::path& out) {
  std::vector<tree_entry> links, folders{top};
  if (std::error_code missing; fs::exists(out, missing)) {
    WEIR_CHECK(check_folder(out));
    if (!fs::is_empty(out, missing)) // it has other files too, as the home folder does
      folders.front().attributes.mode.reset();
  }
  WEIR_CHECK(make_real_folder(out));
  prepare_folder(out, folders.front().attributes);
  crew workers{c_.node(), parallel_downloads};
  file_batch batch;
  const auto take_file = [&](const tree_entry& file) {
    if (std::error_code missing; !batch.accepts(file) || (continues_ && fs::exists(out / file.path, missing)))
      return queue_files(workers, {file}, out);
    if (!batch.has_room_for(file))
      queue_files(workers, batch.fetch(c_.node()), out);
    batch.add(file);
  };
  const auto take = [&](const tree_entry& entry) -> status {
    if (!entry.problem)
      return entry.problem;
    WEIR_CHECK(check_relative_path(entry.path));
    const bool is_folder = entry.type == entry_type::folder;
    WEIR_CHECK(make_folders(out, is_folder ? entry.path : fs::path{entry.path}.parent_path().string()));
    if (is_folder)
      prepare_folder(out / entry.path, entry.attributes);
    if (entry.type == entry_type::file)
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
    queue_files(workers, batch.fetch(c_.node()), out);
  workers.finish();
  if (!listed || !fatal_)
    return listed ? fatal_ : listed;
  for (const auto& link : links)
    WEIR_CHECK(record(c_.node(), link, write_link(link, out / link.path)));
  for (const auto& folder : folders) // last, because writing into a folder changes its time
    restore_folder_attributes(out / folder.path, folder.attributes);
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

#include "node/cli/store/downloads/tree_writer.hpp"

#include "messages/types/units.hpp"
#include "node/cli/store/downloads/partial_download.hpp"
#include "node/cli/store/downloads/target_check.hpp"
#include "node/cli/store/downloads/tree_reads.hpp"

#include <cerrno>
#include <cstdio>

#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

namespace weir::cli {

namespace fs = std::filesystem;

namespace {

/// A running command has locked its files.
void remove_unless_locked(const fs::path& path) {
  const auto file = open_descriptor(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  if (file && ::flock(file->get(), LOCK_SH | LOCK_NB) == 0)
    (void)std::remove(path.c_str()); // a probe of the disk is a folder
}

/// A few blocks can make a file of any size.
status check_free_space(int file, std::uint64_t size, const fs::path& path) {
  struct statvfs disk {};
  if (::fstatvfs(file, &disk) != 0)
    return os_error(errno, "The folder cannot be read.", path);
  const std::uint64_t free = std::uint64_t{disk.f_bavail} * disk.f_frsize;
  if (size <= free)
    return {};
  return fail(errc::disk_full, "The disk has too little free space for this file: " + path.string(),
              std::to_string(size), std::to_string(free));
}

} // namespace

status check_relative_path(const std::string& path) {
  if (!is_safe_path(path))
    return fail(errc::invalid_path, "The stored path is not a valid file name.", printable(path));
  return {};
}

tree_writer::tree_writer(context& c, write_style style, output_sync& disks)
    : c_{c}, disks_{disks}, is_download_{style == write_style::download}, force_{c.given().has("force")},
      continues_{c.given().has("continue")}, attributes_{c.given().has("all-attributes")} {}

tree_writer::~tree_writer() {
  if (is_download_)
    for (const auto& warning : attributes_.warnings())
      c_.note(warning);
}

status tree_writer::check_folder(const fs::path& out, const std::function<status(const stored_tree::visitor&)>& walk) {
  target_check places{force_};
  std::set<std::string> linked;
  WEIR_CHECK(places.folder(out));
  const auto check = [&](const tree_entry& entry) -> result<bool> {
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
    auto room = needs_room ? entry.size.value_or(0) : 0;
    if (room >= partial_download::min_file_size)
      room -= std::min(room, partial_download::size_for(to));
    if (std::error_code missing; !continues_ || !fs::exists(fs::symlink_status(to, missing)))
      WEIR_CHECK(places.file(to, room));
    return false;
  };
  status obstacle;
  const auto listed = walk([&](const tree_entry& entry) -> result<bool> {
    auto checked = check(entry);
    if (checked || !is_download_ || places.needs_force())
      return checked;
    if (const auto code = checked.error().code; obstacle && code != errc::invalid_path && code != errc::too_large)
      obstacle = checked.error();
    return false;
  });
  if (listed && !obstacle && places.replaces() && !continues_)
    return fail(obstacle.error().code,
                obstacle.error().message + (can_continue() ? " --continue writes the other paths." : ""),
                obstacle.error().value);
  if (!listed && places.needs_force() && can_continue())
    return fail(errc::already_exists, listed.error().message + " --continue writes only what is missing.",
                listed.error().value);
  return listed ? places.room(out) : listed;
}

status tree_writer::make_folder(const output_path& at) const {
  if (is_download_) {
    WEIR_CHECK(target_check{false}.folder(at.path)); // refuses a link to a folder
    // Missing parents of any other folder would be made in the place of a disk that is gone.
    if (std::error_code code;
        !(at.is_named ? fs::create_directories(at.path, code) : fs::create_directory(at.path, code)) && code)
      return fail(errc::io, "The folder cannot be created: " + code.message() + ".", at.path.string());
  } else if (::mkdirat(at.folder, at.name().c_str(), 0755) != 0 && (errno != EEXIST || at.is_named)) {
    return os_error(errno, "The folder cannot be created.", at.path);
  }
  disks_.add(at);
  return {};
}

void tree_writer::keep_file(const fs::path& path) const {
  std::error_code missing;
  disks_.add({fs::canonical(path, missing).parent_path()});
}

result<file_descriptor> tree_writer::open_folder(const output_path& at) {
  if (at.is_named)
    return open_descriptor(at.path.empty() ? "." : at.path, O_RDONLY | O_DIRECTORY);
  file_descriptor folder{::openat(at.folder, at.name().c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)};
  if (!folder)
    return os_error(errno, "A file is in the way of this folder.", at.path);
  return folder;
}

void tree_writer::remove_unfinished_files(const fs::path& folder) {
  if (!continues_)
    return;
  std::error_code code;
  for (fs::directory_iterator next{folder.empty() ? "." : folder, code}; !code && next != fs::directory_iterator{};
       next.increment(code)) {
    if (const auto name = next->path().filename(); is_temporary_name(name.native()))
      remove_unless_locked(next->path());
    else if (partial_download::is_own_name(name.native()))
      partial_files_.push_back(next->path());
  }
}

void tree_writer::remove_unused_partial_files() const {
  for (const auto& path : partial_files_)
    remove_unless_locked(path);
}

result<tree_writer::open_output> tree_writer::open_file(const tree_entry& file, const output_path& out) {
  if (is_download_ && !out.is_named)
    WEIR_CHECK(target_check{force_}.file(out.path, 0));
  struct stat existing {};
  const bool replaces = ::fstatat(out.folder, out.name().c_str(), &existing, AT_SYMLINK_NOFOLLOW) == 0;
  if (replaces && !force_ && !out.is_named)
    return already_taken(out.path);
  if (replaces && has_written(existing))
    return fail(errc::invalid_path, "The disk takes this name for that of a file which was just written.",
                out.path.string());
  WEIR_TRY(auto output, out.is_named ? whole_output::open(out.path, force_) : whole_output::begin(out, force_));
  const bool is_regular = !output->part().empty();
  if (is_regular)
    disks_.add({output->part().parent_path() / ".", out.folder});
  if (is_regular && !is_download_)
    WEIR_CHECK(check_free_space(output->descriptor(), file.size.value_or(0), out.path));
  return open_output{std::move(output), replaces};
}

status tree_writer::fill_file(const tree_entry& file, const open_output& to, const byte_feed& read, bool is_whole,
                              const std::uint64_t& offset) {
  auto& output = *to.output;
  const bool keeps_attributes = !output.part().empty() && is_whole;
  if (keeps_attributes) // a private file is private while it is written
    attribute_restorer::protect(output.descriptor(), file);
  const bool is_sparse = keeps_attributes && extra_of(file).is_sparse;
  std::uint64_t written = 0;
  WEIR_CHECK(read([&](bytes_view data) {
    const auto at = offset + std::exchange(written, written + data.size());
    return is_sparse ? write_sparse(output.descriptor(), data, at, output.path()) : output.write(data);
  }));
  if (keeps_attributes)
    attributes_.apply(output.descriptor(), file);
  if (struct stat about{}; is_download_ && force_ && ::fstat(output.descriptor(), &about) == 0) {
    const std::lock_guard lock{mutex_};
    written_.emplace(about.st_dev, about.st_ino, about.st_size);
  }
  // A power loss must not cost the old file.
  WEIR_CHECK(to.replaces && is_download_ ? output.finish() : output.finish_soon());
  ++files_;
  return {};
}

/// This catches the collisions that `local_names` cannot foresee, such as those with FAT's short names.
bool tree_writer::has_written(const struct stat& file) {
  const std::lock_guard lock{mutex_};
  return written_.contains({file.st_dev, file.st_ino, file.st_size});
}

status tree_writer::write_file(const tree_entry& file, const output_path& out, const byte_feed& read, bool is_whole) {
  WEIR_TRY(const auto to, open_file(file, out));
  return fill_file(file, to, read, is_whole, 0);
}

status tree_writer::write_resumable_file(const tree_entry& file, const output_path& out, const std::string& version,
                                         const resuming_feed& read) {
  WEIR_TRY(const auto to, open_file(file, out));
  const auto partial = to.output->part().empty() ? nullptr : partial_download::attach(*to.output, version);
  if (!partial)
    return fill_file(file, to, std::bind_front(read, byte_feed{}), true, 0);
  std::uint64_t offset = 0;
  const auto replay = [&](const byte_sink& sink) -> status {
    if (continues_)
      WEIR_CHECK(partial->replay(sink));
    WEIR_CHECK(partial->truncate());
    offset = partial->kept_size();
    return {};
  };
  const auto read_rest = [&](const byte_sink& write) {
    return read(replay, [&](bytes_view data) -> status {
      WEIR_CHECK(write(data));
      return partial->note_written(data);
    });
  };
  auto outcome = fill_file(file, to, read_rest, true, offset);
  if (outcome || outcome.error().code == errc::corrupt || outcome.error().code == errc::disk_full)
    partial->discard();
  if (partial->kept_size() == 0)
    return outcome;
  auto e = outcome.error();
  e.message += " The first " + size_text(partial->kept_size()) + " are kept, and --continue resumes after them.";
  return e;
}

/// A file without a name changes its folder once, where a temporary name does so three times. It needs a recorded mode,
/// because Linux before 6.0 may ignore the umask for it.
bool tree_writer::try_write_new_file(const tree_entry& file, const fs::path& out, const byte_feed& read) {
  if (force_ || !file.attributes.mode || extra_of(file).is_sparse)
    return false;
  const file_descriptor unnamed{::open(out.parent_path().c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600)};
  if (unnamed.get() < 0 || !read([&](bytes_view data) { return write_all(unnamed.get(), data, out); }))
    return false;
  attributes_.apply(unnamed.get(), file);
  const auto handle = "/proc/self/fd/" + std::to_string(unnamed.get()); // the first call may need a privilege
  if (::linkat(unnamed.get(), "", AT_FDCWD, out.c_str(), AT_EMPTY_PATH) != 0
      && ::linkat(AT_FDCWD, handle.c_str(), AT_FDCWD, out.c_str(), AT_SYMLINK_FOLLOW) != 0)
    return false;
  ++files_;
  return true;
}

status tree_writer::write_link(const tree_entry& link, const output_path& out, const std::string& target) {
  if ((is_download_ && target.empty()) || target.find('\0') != std::string::npos)
    return fail(errc::invalid_path, "The target of the symbolic link is empty or contains NUL.", out.path.string());
  WEIR_CHECK(is_download_ ? check_replaceable(out.path) : check_target_size(target.size(), out.path));
  WEIR_TRY(const auto parent, out.folder == AT_FDCWD ? open_folder({.path = out.path.parent_path(), .is_named = true})
                                                     : file_descriptor{});
  const int folder = parent ? parent.get() : out.folder;
  disks_.add({out.path.parent_path() / ".", folder});
  const auto part = unfinished_name();
  if (::symlinkat(target.c_str(), folder, part.c_str()) != 0)
    return os_error(errno, "The symbolic link cannot be created.", out.path.filename());
  WEIR_CHECK(name_link(folder, part, out.path.filename()));
  if (is_download_)
    attributes_.apply_to_link(out.path, link);
  return {};
}

result<bool> tree_writer::write_hard_link(const tree_entry& entry, const fs::path& first, const fs::path& out) {
  WEIR_CHECK(target_check{force_}.file(out, 0));
  if (std::error_code missing; entry.type == entry_type::file && fs::exists(out, missing))
    if (const auto file = open_descriptor(first, O_RDONLY | O_NOFOLLOW))
      WEIR_CHECK(sync_file(file->get(), first)); // a power loss must not cost the old file
  const auto part = out.parent_path() / unfinished_name();
  if (::linkat(AT_FDCWD, first.c_str(), AT_FDCWD, part.c_str(), 0) != 0) {
    attributes_.note_dropped("hard links", entry);
    return false;
  }
  WEIR_CHECK(name_link(AT_FDCWD, part, out));
  return true;
}

status tree_writer::name_link(int folder, const std::string& part, const std::string& name) {
  auto named = give_name(folder, part, name, force_);
  ::unlinkat(folder, part.c_str(), 0); // it also stays if both were names of one file
  files_ += named ? 1 : 0;
  return named;
}

} // namespace weir::cli

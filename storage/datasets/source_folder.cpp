#include "storage/datasets/source_folder.hpp"

#include "storage/ipld/utf8.hpp"
#include "storage/support/data_folder_guard.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

namespace weir::datasets {

namespace {

error entry_error(int number, const std::string& path) {
  if (number == EACCES || number == EPERM)
    return fail(errc::forbidden, "The node has no permission to read this path.", path);
  if (number == ENOENT || number == ENOTDIR || number == ELOOP)
    return fail(errc::not_found, "The path was removed or replaced during the preparation.", path);
  return os_error(number, "The path could not be read", path);
}

/// Returns no descriptor on failure, and leaves the cause in `errno`.
file_descriptor open_folder_below(int top, std::string_view path) {
  constexpr int flags = O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
  int folder = ::openat(top, path.starts_with('/') ? "/" : ".", flags);
  while (folder >= 0 && !path.empty()) {
    const std::string name{path.substr(0, path.find('/'))};
    path.remove_prefix(std::min(path.size(), name.size() + 1));
    if (name.empty())
      continue;
    const int inner = ::openat(folder, name.c_str(), flags), cause = errno;
    ::close(std::exchange(folder, inner));
    errno = cause;
  }
  return file_descriptor{folder};
}

/// A source that is gone is errc::io, which no data set skips.
result<file_descriptor> open_source_root(const std::string& root) {
  auto folder = open_folder_below(AT_FDCWD, root);
  if (!folder)
    return fail(errc::io, "The source folder cannot be opened: " + std::generic_category().message(errno) + ".", root);
  return folder;
}

/// Wraps for dates after 2262, which still tells versions apart.
std::int64_t nanoseconds_of(const timespec& t) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(t.tv_sec) * 1'000'000'000
                                   + static_cast<std::uint64_t>(t.tv_nsec));
}

} // namespace

void set_version(list_entry& entry, const struct stat& info) {
  entry.size = static_cast<std::uint64_t>(info.st_size);
  entry.mtime = nanoseconds_of(info.st_mtim);
  entry.ctime = nanoseconds_of(info.st_ctim);
}

bool is_skippable(const error& e) {
  return e.code == errc::forbidden || e.code == errc::not_found || e.code == errc::changed
         || e.code == errc::invalid_path || e.code == errc::unsupported;
}

std::string printable_path(std::string_view path) {
  const bool utf8 = ipld::valid_utf8(path);
  std::string text;
  for (const char c : path) {
    const auto byte = static_cast<std::uint8_t>(c);
    if (byte >= 0x20 && byte != 0x7f && (utf8 || byte < 0x80))
      text += c;
    else
      text += "\\x" + to_hex({&byte, 1});
  }
  return text;
}

error changed_since_scan(const std::string& path) {
  return fail(errc::changed, "The file changed after it was scanned.", path);
}

result<folder_walk> folder_walk::open(const std::string& root, std::string from) {
  folder_walk walk;
  walk.root_ = root;
  walk.from_ = std::move(from);
  WEIR_TRY(const auto top, open_source_root(root));
  if (const auto entered = walk.enter(top.get(), "."); !entered)
    return fail(errc::io, entered.error().message, root);
  return walk;
}

status folder_walk::enter(int parent, const char* name) {
  level here{file_descriptor{::openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)}, path_.size()};
  if (!here.folder)
    return entry_error(errno, full_path());
  file_descriptor copy{::fcntl(here.folder.get(), F_DUPFD_CLOEXEC, 0)};
  const std::unique_ptr<DIR, int (*)(DIR*)> listing{copy ? ::fdopendir(copy.get()) : nullptr, ::closedir};
  if (!listing)
    return entry_error(errno, full_path());
  copy.release();
  for (errno = 0; const auto* entry = ::readdir(listing.get()); errno = 0)
    if (const std::string_view found{entry->d_name}; found != "." && found != "..") {
      here.starts.push_back(here.names.size());
      here.names.append(escape_name(found)).push_back('\0');
    }
  if (errno != 0)
    return entry_error(errno, full_path());
  const char* names = here.names.data();
  std::ranges::sort(here.starts, [names](auto a, auto b) { return std::strcmp(names + a, names + b) < 0; });
  levels_.push_back(std::move(here));
  return {};
}

/// Reads the status only for a pattern that matches folders alone. A mount point may refuse it to this user.
bool folder_walk::is_excluded(int folder, const char* name) const {
  if (!is_excluded_)
    return false;
  const bool as_folder = is_excluded_(path_, true), as_file = is_excluded_(path_, false);
  if (as_folder == as_file)
    return as_file;
  struct stat info {};
  return ::fstatat(folder, name, &info, AT_SYMLINK_NOFOLLOW) < 0 || S_ISDIR(info.st_mode) ? as_folder : as_file;
}

result<list_entry> folder_walk::examine(int folder, const char* name) {
  if (path_.size() > max_path_size || levels_.size() > max_path_depth)
    return fail(errc::invalid_path, "The path is longer than 4096 bytes or deeper than 255 folders.", full_path());
  struct stat info {};
  if (::fstatat(folder, name, &info, AT_SYMLINK_NOFOLLOW) < 0)
    return entry_error(errno, full_path());
  list_entry entry{.path = path_};
  entry.mode = preserved_.mode && !S_ISLNK(info.st_mode) ? info.st_mode : 0;
  if (S_ISDIR(info.st_mode)) {
    at_data_folder_ = is_data_folder(name, folder);
    if (at_data_folder_)
      return fail(errc::unsupported, "The path is the data folder of a node, which is never stored.", full_path());
    entry.kind = entry_kind::folder;
    entry.mtime = preserved_.mtime ? nanoseconds_of(info.st_mtim) : 0;
    WEIR_CHECK(enter(folder, name));
  } else if (S_ISLNK(info.st_mode)) {
    entry.kind = entry_kind::symlink;
    entry.target.resize(max_path_size);
    const auto size = ::readlinkat(folder, name, entry.target.data(), entry.target.size());
    if (size < 0)
      return entry_error(errno, full_path());
    entry.target = escape_name({entry.target.data(), static_cast<std::size_t>(size)});
    if (entry.target.empty() || entry.target.size() > max_path_size)
      return fail(errc::invalid_path, "The target of the symbolic link is empty or too long.", full_path());
  } else if (S_ISREG(info.st_mode)) {
    if (::faccessat(folder, name, R_OK, AT_EACCESS) < 0)
      return entry_error(errno, full_path());
    set_version(entry, info);
    entry.length = entry.size;
  } else {
    return fail(errc::unsupported, "The path is a socket, a pipe or a device.", full_path());
  }
  return entry;
}

result<std::optional<list_entry>> folder_walk::next() {
  at_data_folder_ = false;
  while (!levels_.empty()) {
    auto& here = levels_.back();
    if (here.next == here.starts.size()) {
      levels_.pop_back();
      continue;
    }
    const std::string name{here.names.data() + here.starts[here.next++]};
    path_.resize(here.path_size);
    path_.append(path_.empty() ? "" : "/").append(name);
    const bool passed = !from_.empty() && compare_paths(path_, from_) < 0;
    if ((passed && !is_below(from_, path_)) || is_excluded(here.folder.get(), unescape_name(name).c_str()))
      continue;
    WEIR_TRY(auto entry, examine(here.folder.get(), unescape_name(name).c_str()));
    if (passed)
      continue;
    from_.clear();
    return std::optional{std::move(entry)};
  }
  return std::optional<list_entry>{};
}

result<source_folder> source_folder::open(const std::string& root) {
  source_folder source;
  source.root_ = root;
  WEIR_TRY(source.top_, open_source_root(root));
  return source;
}

result<file_descriptor> source_folder::open_file(const list_entry& entry, struct stat& info, bool any_version) {
  const auto path = unescape_name(entry.path);
  const auto shown = [&] { return root_ + "/" + printable_path(path); };
  const auto failure = [&](int number) {
    const auto root = open_source_root(root_);
    return root ? entry_error(number, shown()) : root.error();
  };
  if (const auto parent = parent_of(path); !parent_ || parent != parent_path_) {
    parent_.close();
    parent_path_ = parent;
    parent_ = open_folder_below(top_.get(), parent);
    if (!parent_)
      return failure(errno);
  }
  // O_NOATIME avoids an inode write for each file, but only the file's owner may use it.
  constexpr int flags = O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC;
  const char* name = name_of(path).data();
  int fd = ::openat(parent_.get(), name, flags | O_NOATIME);
  if (fd < 0 && errno == EPERM)
    fd = ::openat(parent_.get(), name, flags);
  file_descriptor file{fd};
  if (!file || ::fstat(file.get(), &info) < 0)
    return failure(errno);
  list_entry found;
  set_version(found, info);
  if (!S_ISREG(info.st_mode) || (any_version ? found.size < entry.size : !found.same_version(entry)))
    return changed_since_scan(shown());
  return file;
}

} // namespace weir::datasets

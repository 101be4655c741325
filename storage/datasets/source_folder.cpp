#include "storage/datasets/source_folder.hpp"

#include "storage/ipld/utf8.hpp"

#include <algorithm>
#include <cerrno>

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
  WEIR_TRY(auto top, open_source_root(root));
  walk.walk_ = folder_walker{root, {.sort_key = escape_name, .top = std::make_shared<file_descriptor>(std::move(top))}};
  if (const int failure = walk.walk_.enter(); failure != 0)
    return fail(errc::io, entry_error(failure, root).message, root);
  return walk;
}

bool folder_walk::is_excluded() const {
  return is_excluded_ && is_excluded_(path_, walk_.type() == folder_walker::kind::folder);
}

result<list_entry> folder_walk::examine() {
  const int folder = walk_.base();
  const char* name = walk_.name();
  if (path_.size() > max_path_size || walk_.depth() > max_path_depth)
    return fail(errc::invalid_path, "The path is longer than 4096 bytes or deeper than 255 folders.", full_path());
  struct stat info {};
  if (::fstatat(folder, name, &info, AT_SYMLINK_NOFOLLOW) < 0)
    return entry_error(errno, full_path());
  list_entry entry{.path = path_};
  entry.mode = preserved_.mode && !S_ISLNK(info.st_mode) ? info.st_mode : 0;
  if (S_ISDIR(info.st_mode)) {
    if (const auto why = walk_.why_unstored()) {
      at_unstored_folder_ = true;
      return fail(errc::unsupported, unstored_folder_note(*why, "The path"), full_path());
    }
    entry.kind = entry_kind::folder;
    entry.mtime = preserved_.mtime ? nanoseconds_of(info.st_mtim) : 0;
    if (const int failure = walk_.enter(); failure != 0)
      return entry_error(failure, full_path());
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
  at_unstored_folder_ = false;
  while (walk_.depth() > 0) {
    if (!walk_.next())
      continue;
    path_ = escape_name(walk_.inside());
    const bool passed = !from_.empty() && compare_paths(path_, from_) < 0;
    if ((passed && !is_below(from_, path_)) || is_excluded())
      continue;
    WEIR_TRY(auto entry, examine());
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

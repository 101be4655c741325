#include "storage/import/folder_walker.hpp"

#include "storage/support/data_folder_guard.hpp"

#include <algorithm>
#include <cerrno>
#include <unordered_map>

#include <dirent.h>
#include <fcntl.h>
#include <linux/btrfs.h>
#include <linux/magic.h>
#include <sys/ioctl.h>
#include <sys/vfs.h>

namespace weir {

namespace {

using walker_kind = folder_walker::kind;

walker_kind kind_of_listed(unsigned type) {
  return type == DT_UNKNOWN ? walker_kind::unknown
         : type == DT_REG   ? walker_kind::file
         : type == DT_DIR   ? walker_kind::folder
         : type == DT_LNK   ? walker_kind::link
                            : walker_kind::special;
}

/// A mount point may refuse its status to this user, so an entry without one counts as a folder.
walker_kind known_kind(walker_kind listed, int parent, const char* name) {
  struct stat info {};
  if (listed != walker_kind::unknown)
    return listed;
  return ::fstatat(parent, name, &info, AT_SYMLINK_NOFOLLOW) == 0 ? kind_of_listed(IFTODT(info.st_mode))
                                                                  : walker_kind::folder;
}

/// Snapper and Timeshift keep many of these below the subvolume that they are of.
bool is_read_only_snapshot(const std::string& path, int parent) {
  constexpr ino_t inode_of_subvolumes = 256;
  struct stat info {};
  if (::fstatat(parent, path.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0 || info.st_ino != inode_of_subvolumes)
    return false;
  const file_descriptor folder{::openat(parent, path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)};
  struct statfs disk {};
  std::uint64_t flags = 0;
  return folder && ::fstatfs(folder.get(), &disk) == 0 && static_cast<std::uint32_t>(disk.f_type) == BTRFS_SUPER_MAGIC
         && ::ioctl(folder.get(), BTRFS_IOC_SUBVOL_GETFLAGS, &flags) == 0 && (flags & BTRFS_SUBVOL_RDONLY) != 0;
}

} // namespace

std::string unstored_folder_note(unstored_folder why, const std::string& path) {
  return why == unstored_folder::snapshot ? path + " is a read-only snapshot and is left out." : data_folder_note(path);
}

std::optional<unstored_folder> why_unstored(const std::string& path, int parent) {
  if (is_data_folder(path, parent))
    return unstored_folder::data_folder;
  return is_read_only_snapshot(path, parent) ? std::optional{unstored_folder::snapshot} : std::nullopt;
}

std::string resolved_source(const std::string& source) {
  std::error_code failed;
  const auto resolved = std::filesystem::canonical(source, failed);
  return failed ? source : resolved.string();
}

folder_walker::folder_walker(std::string source, walker_options options)
    : options_{std::move(options)}, path_{std::move(source)}, is_absolute_{path_.starts_with('/')} {
  path_.erase(path_.find_last_not_of('/') + 1);
  source_size_ = path_.size();
}

int folder_walker::base() const {
  return !options_.top ? AT_FDCWD : way_.empty() ? options_.top->get() : way_.back().names->folder.get();
}

const char* folder_walker::relative_path() const {
  if (options_.top)
    return way_.empty() ? "." : name();
  return path_.empty() && is_absolute_ ? "/" : path_.c_str();
}

folder_walker::kind folder_walker::type() const {
  return known_kind(type_, base(), relative_path());
}

void folder_walker::sort(listing& names) const {
  std::unordered_map<std::size_t, std::string> other_keys;
  for (const auto start : options_.sort_key != nullptr ? names.starts : std::vector<std::size_t>{})
    if (auto key = options_.sort_key(names.name_at(start)); key != names.name_at(start))
      other_keys.emplace(start, std::move(key));
  std::ranges::sort(names.starts, {}, [&](std::size_t start) {
    const auto other = other_keys.find(start);
    return other == other_keys.end() ? names.name_at(start) : std::string_view{other->second};
  });
}

int folder_walker::enter() {
  listing names;
  const int flags = O_RDONLY | O_DIRECTORY | O_CLOEXEC | (way_.empty() ? 0 : O_NOFOLLOW);
  file_descriptor opened{::openat(base(), relative_path(), flags)};
  if (opened && options_.top)
    names.folder = file_descriptor{::fcntl(opened.get(), F_DUPFD_CLOEXEC, 0)};
  const bool is_open = opened && (names.folder || !options_.top);
  const std::unique_ptr<DIR, int (*)(DIR*)> list{is_open ? ::fdopendir(opened.get()) : nullptr, ::closedir};
  if (!list)
    return errno;
  const int here = opened.release();
  const auto prefix = std::string{inside()} + (way_.empty() ? "" : "/");
  for (errno = 0; const auto* entry = ::readdir(list.get()); errno = 0) {
    const std::string_view name{entry->d_name};
    if (name == "." || name == "..")
      continue;
    auto type = kind_of_listed(entry->d_type);
    type = options_.leaves_out ? known_kind(type, here, entry->d_name) : type;
    if (options_.leaves_out && options_.leaves_out(prefix + entry->d_name, type == kind::folder))
      continue;
    names.text.push_back(static_cast<char>(type));
    names.starts.push_back(names.text.size());
    names.text.append(name).push_back('\0');
  }
  if (errno != 0)
    return errno;
  sort(names);
  way_.push_back({std::make_shared<const listing>(std::move(names)), 0, path_.size()});
  return 0;
}

bool folder_walker::has_name(std::string_view name) const {
  const auto& names = *way_.back().names;
  return std::ranges::binary_search(names.starts, name, {}, [&](std::size_t start) { return names.name_at(start); });
}

bool folder_walker::next() {
  path_.resize(way_.back().path_size);
  if (!has_next()) {
    way_.pop_back();
    type_ = kind::folder;
    return false;
  }
  const auto& names = *way_.back().names;
  const auto start = names.starts[way_.back().next++];
  path_.append("/").append(names.name_at(start));
  type_ = static_cast<kind>(names.text[start - 1]);
  ++position_;
  return true;
}

} // namespace weir

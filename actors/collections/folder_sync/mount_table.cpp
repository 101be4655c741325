#include "actors/collections/folder_sync/mount_table.hpp"

#include "messages/types/text.hpp"
#include "storage/support/data_folder_guard.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <array>
#include <fstream>

#include <fcntl.h>
#include <sys/stat.h>

namespace weir::folder_sync {

namespace {

/// The kernel writes a space, a tab, a line break and a backslash as a backslash and three octal digits.
std::string unescape_mount_path(std::string_view text) {
  std::string path;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_escape = text[i] == '\\' && i + 3 < text.size();
    path += is_escape ? static_cast<char>((text[i + 1] - '0') * 64 + (text[i + 2] - '0') * 8 + (text[i + 3] - '0'))
                      : text[i];
    i += is_escape ? 3 : 0;
  }
  return path;
}

/// Returns errno.
int read_cached_status(const std::string& path, struct statx& about) {
  constexpr int flags = AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC;
  return ::statx(AT_FDCWD, path.c_str(), flags, STATX_TYPE, &about) == 0 ? 0 : errno;
}

bool depends_on_server(const std::string& mount_line) {
  constexpr std::array types{" - nfs", " - cifs ",   " - smb3 ", " - ceph ",
                             " - 9p ", " - autofs ", " - fuse ", " - fuse."};
  return std::ranges::any_of(types, [&](const char* type) { return mount_line.find(type) != std::string::npos; });
}

} // namespace

mount_table::mount_table(std::string source, folder_limits limits) : source_{std::move(source)}, limits_{limits} {
  read();
}

/// A line is "ID PARENT DEVICE ROOT MOUNT_POINT OPTIONS... - TYPE SOURCE OPTIONS". A later mount hides an earlier one.
bool mount_table::read() {
  constexpr std::size_t device_field = 2, mount_point_field = 4;
  std::error_code missing;
  served_.clear();
  top_ = (std::filesystem::canonical(source_, missing) / "").string();
  std::ifstream list{"/proc/self/mountinfo"};
  struct statx own {};
  if (missing || !list || read_cached_status(top_, own) != 0)
    return false;
  struct listed_mount {
    std::string line, device, path;
  };
  std::vector<listed_mount> all;
  listed_mount of_source;
  for (std::string line; std::getline(list, line);) {
    const auto fields = split_views(line, ' ');
    if (fields.size() <= mount_point_field)
      continue;
    const auto& added =
        all.emplace_back(line, std::string{fields[device_field]}, unescape_mount_path(fields[mount_point_field]));
    if (top_.starts_with(added.path == "/" ? "/" : added.path + "/") && added.path.size() >= of_source.path.size())
      of_source = added;
  }
  for (const auto& [line, device, path] : all) {
    if (depends_on_server(line) && !top_.starts_with(path + "/"))
      served_.push_back(path + "/");
    if (path.size() <= top_.size() || !path.starts_with(top_))
      continue;
    struct statx about {};
    const int failure = read_cached_status(path, about);
    if (failure == ENOENT || failure == ENOTDIR || (failure == 0 && !S_ISDIR(about.stx_mode)))
      continue;
    // Each subvolume of Btrfs states a device of its own, but the list has that of their file system.
    const bool is_other =
        failure != 0
        || (device != of_source.device
            && (about.stx_dev_major != own.stx_dev_major || about.stx_dev_minor != own.stx_dev_minor));
    auto& why = mounts_[path.substr(top_.size()) + "/"] = std::nullopt;
    if (is_other && line.find(" - fuse.weir ") != std::string::npos)
      why = remark::own_mount;
    else if (is_other && limits_.one_file_system)
      why = remark::other_file_system;
  }
  return true;
}

std::optional<remark> mount_table::left_out(const std::string& inside) const {
  const auto found = mounts_.find(inside);
  return found == mounts_.end() ? std::nullopt : found->second;
}

void mount_table::note_device_change(const std::string& inside) {
  if (!contains(inside) && !read()) // without the list, only the device tells
    mounts_[inside] = limits_.one_file_system ? std::optional{remark::other_file_system} : std::nullopt;
}

bool mount_table::is_below_skipped(const std::string& inside) const {
  for (auto slash = inside.find('/'); slash + 1 < inside.size(); slash = inside.find('/', slash + 1))
    if (left_out(inside.substr(0, slash + 1)))
      return true;
  return false;
}

std::vector<std::string> mount_table::entered() const {
  std::vector<std::string> paths;
  for (const auto& [inside, why] : mounts_)
    if (!why && !is_below_skipped(inside))
      paths.push_back(inside);
  return paths;
}

std::vector<std::string> mount_table::skipped() const {
  std::vector<std::string> paths;
  for (const auto& [inside, why] : mounts_)
    if (why && !is_below_skipped(inside))
      paths.push_back(inside);
  return paths;
}

bool mount_table::leads_to_outside_folder(const std::string& inside, const std::string& target) const {
  const std::filesystem::path link{top_ + inside};
  const auto spelled = (link.parent_path() / target / "").lexically_normal().string();
  if (spelled.starts_with(top_)) // a link or a mount point on that path has its own note
    return false;
  if (std::ranges::any_of(served_, [&spelled](const std::string& mount) { return spelled.starts_with(mount); }))
    return true;
  std::error_code failed;
  return std::filesystem::is_directory(link, failed)
         && !(std::filesystem::canonical(link, failed) / "").string().starts_with(top_);
}

bool is_cache_folder(const std::string& path) {
  constexpr std::string_view signature = "Signature: 8a477f597d28d172789f06886806bc55";
  if (path.ends_with("/.cache"))
    return true;
  const file_descriptor tag{::open((path + "/CACHEDIR.TAG").c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)};
  std::array<std::uint8_t, signature.size()> first{};
  return tag && read_at(tag.get(), first, 0, path) && as_text(first) == signature;
}

std::string left_out_note(remark why, const std::string& path) {
  if (why == remark::data_folder)
    return data_folder_note(path);
  if (why == remark::vault)
    return path + " is a vault and is left out.";
  return path + (why == remark::own_mount ? " is mounted by `weir mount`" : " is another file system")
         + " and is left out.";
}

} // namespace weir::folder_sync

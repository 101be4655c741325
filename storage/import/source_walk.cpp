#include "storage/import/source_walk.hpp"

#include "storage/support/file.hpp"

#include <algorithm>
#include <cerrno>

#include <dirent.h>
#include <fcntl.h>

namespace weir {

namespace {

/// Not every file system lists what its names are.
source_walk::kind kind_of(int folder, const dirent& entry) {
  auto type = entry.d_type;
  if (struct stat info; type == DT_UNKNOWN && ::fstatat(folder, entry.d_name, &info, AT_SYMLINK_NOFOLLOW) == 0)
    type = IFTODT(info.st_mode);
  using kind = source_walk::kind;
  return type == DT_REG ? kind::file : type == DT_DIR ? kind::folder : kind::other;
}

} // namespace

source_walk::source_walk(std::string source, const tree_import_options& options)
    : options_{&options}, path_{std::move(source)}, source_size_{path_.size()} {}

result<bool> source_walk::enter() {
  const std::unique_ptr<DIR, int (*)(DIR*)> list{::opendir(path_.c_str()), ::closedir};
  struct stat info;
  if (!list || ::fstat(::dirfd(list.get()), &info) < 0)
    return os_error(errno, "a folder could not be listed", path_);
  if (depth() > 0 && options_->not_this == std::pair{info.st_dev, info.st_ino})
    return false;
  listing names;
  for (errno = 0; const auto* entry = ::readdir(list.get()); errno = 0)
    if (const std::string_view name{entry->d_name}; name != "." && name != ".." && (options_->hidden || name[0] != '.'))
      names.emplace_back(name, kind_of(::dirfd(list.get()), *entry));
  if (errno != 0)
    return os_error(errno, "a folder could not be listed", path_);
  std::sort(names.begin(), names.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  way_.push_back({std::make_shared<const listing>(std::move(names)), 0, path_.size()});
  return true;
}

bool source_walk::next() {
  auto& here = way_.back();
  path_.resize(here.path_size);
  if (here.next == here.names->size()) {
    way_.pop_back();
    type_ = kind::folder;
    return false;
  }
  const auto& [name, type] = (*here.names)[here.next++];
  (path_ += '/') += name;
  type_ = type;
  ++position_;
  return true;
}

} // namespace weir

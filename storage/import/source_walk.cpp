#include "storage/import/source_walk.hpp"

#include "storage/import/named_source.hpp"
#include "storage/support/data_folder_guard.hpp"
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

bool is_entry(std::string_view name) {
  return name != "." && name != "..";
}

using open_folder = std::unique_ptr<DIR, int (*)(DIR*)>;

/// Gets what is no folder: by the descriptor of its folder and its name, and whether it or a folder above is hidden.
using listed_visitor = std::function<void(int folder, const char* name, bool hidden)>;

/// In any order and without paths, which is quicker than a `source_walk`; passes over what cannot be listed.
void each_listed(int above, const char* name, std::size_t depth_left, bool hidden, const listed_visitor& visit) {
  file_descriptor fd{::openat(above, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)};
  const open_folder list{::fdopendir(fd.get()), ::closedir};
  if (!list)
    return;
  const int here = fd.release();
  while (const auto* entry = ::readdir(list.get())) {
    if (!is_entry(entry->d_name))
      continue;
    const bool is_hidden = hidden || entry->d_name[0] == '.';
    if (kind_of(here, *entry) != source_walk::kind::folder)
      visit(here, entry->d_name, is_hidden);
    else if (depth_left > 0 && !is_data_folder(entry->d_name, here))
      each_listed(here, entry->d_name, depth_left - 1, is_hidden, visit);
  }
}

} // namespace

std::uint64_t measure_tree(const std::filesystem::path& named, const tree_import_options& options) {
  const auto source = resolve_source(named).value_or(named_source{}).path;
  std::uint64_t all = 0;
  const auto add = [&](int folder, const char* name, bool hidden) {
    struct stat info;
    if ((options.hidden || !hidden) && ::fstatat(folder, name, &info, AT_SYMLINK_NOFOLLOW) == 0
        && S_ISREG(info.st_mode))
      all += static_cast<std::uint64_t>(info.st_size);
  };
  add(AT_FDCWD, source.c_str(), false);
  each_listed(AT_FDCWD, source.c_str(), options.limits.depth, false, add);
  return all;
}

std::uint64_t count_left_out(const std::filesystem::path& named, const tree_import_options& options) {
  const auto source = resolve_source(named).value_or(named_source{}).path;
  std::uint64_t count = 0;
  if (!options.hidden)
    each_listed(AT_FDCWD, source.c_str(), options.limits.depth, false,
                [&](int, const char*, bool hidden) { count += hidden ? 1 : 0; });
  return count;
}

source_walk::source_walk(std::string source, const tree_import_options& options)
    : options_{&options}, path_{std::move(source)}, source_size_{path_.size()} {}

result<bool> source_walk::enter() {
  const open_folder list{::opendir(path_.c_str()), ::closedir};
  struct stat info;
  if (!list || ::fstat(::dirfd(list.get()), &info) < 0)
    return os_error(errno, "The folder could not be listed", path_);
  if (depth() > 0 && (options_->not_this == std::pair{info.st_dev, info.st_ino} || is_data_folder(path_)))
    return false;
  listing names;
  for (errno = 0; const auto* entry = ::readdir(list.get()); errno = 0)
    if (const std::string_view name{entry->d_name}; is_entry(name) && (options_->hidden || name[0] != '.'))
      names.emplace_back(name, kind_of(::dirfd(list.get()), *entry));
  if (errno != 0)
    return os_error(errno, "The folder could not be listed", path_);
  if (!options_->excluded.empty())
    std::erase_if(names, [this](const auto& entry) {
      return options_->excluded.excludes(inside(path_ + '/' + entry.first), entry.second == kind::folder);
    });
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

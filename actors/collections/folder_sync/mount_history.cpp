#include "actors/collections/folder_sync/mount_history.hpp"

#include "storage/datasets/name_escape.hpp"

#include <algorithm>

namespace weir::folder_sync {

mount_history::mount_history(const std::optional<std::vector<std::string>>& recorded, const mount_table& mounts,
                             file_test has_stored_files)
    : is_known_{recorded.has_value()}, mounts_{mounts}, has_stored_files_{std::move(has_stored_files)} {
  for (const auto& name : recorded.value_or(std::vector<std::string>{}))
    suspects_.insert(datasets::unescape_name(name));
}

/// The disk's mount point can be the folder, one below it that has gone with the disk, or one above it.
result<bool> mount_history::may_lack_disk(const std::string& inside) const {
  if (!is_known_ || mounts_.contains(inside))
    return true;
  for (const auto& suspect : suspects_) {
    WEIR_TRY(const bool lacks, suspect.starts_with(inside)
                                   ? has_stored_files_(suspect)
                                   : result<bool>{inside.starts_with(suspect) && !mounts_.contains(suspect)});
    if (lacks)
      return true;
  }
  return false;
}

/// The first list must not clear a folder whose files an earlier run has read from a disk that is missing now.
status mount_history::note_unseen(const std::string& inside) {
  WEIR_TRY(const bool has_files, is_known_ ? false : has_stored_files_(inside));
  if (!has_files)
    return {};
  for (auto below = suspects_.lower_bound(inside); below != suspects_.end() && below->starts_with(inside);)
    below = suspects_.erase(below);
  suspects_.insert(inside);
  return {};
}

result<std::vector<std::string>> mount_history::to_record() const {
  auto names = entered_mount_points(mounts_);
  for (const auto& suspect : suspects_) {
    WEIR_TRY(const bool has_files, has_stored_files_(suspect));
    if (has_files)
      names.push_back(datasets::escape_name(suspect));
  }
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

std::vector<std::string> entered_mount_points(const mount_table& mounts) {
  auto names = mounts.entered();
  for (auto& name : names)
    name = datasets::escape_name(name);
  return names;
}

} // namespace weir::folder_sync

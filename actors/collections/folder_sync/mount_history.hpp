#pragma once
// Tells a folder that was emptied from the mount point of a disk that is not mounted. Each run records the folders
// that are or may be mount points, and the next run of the same source starts from that list.
#include "actors/collections/folder_sync/mount_table.hpp"
#include "messages/types/result.hpp"

#include <functional>
#include <set>

namespace weir::folder_sync {

/// Its paths are relative to the source, and end with a slash.
class mount_history {
public:
  /// Whether the collection has a file below the folder.
  using file_test = std::function<result<bool>(const std::string&)>;

  /// `recorded` is unset if no earlier run has a list. Its names are escaped. `mounts` outlives the history.
  mount_history(const std::optional<std::vector<std::string>>& recorded, const mount_table& mounts,
                file_test has_stored_files);

  /// Whether a missing disk can be the reason why the folder has no files.
  result<bool> may_lack_disk(const std::string& inside) const;
  /// The walk has found no files in the folder, or has not entered it.
  status note_unseen(const std::string& inside);
  /// The walk has found files in the folder, and the collection will have no others below it.
  void note_mirrored(const std::string& inside) { suspects_.erase(inside); }
  /// The list for the record of this run, with escaped names.
  result<std::vector<std::string>> to_record() const;

private:
  bool is_known_;
  const mount_table& mounts_;
  file_test has_stored_files_;
  std::set<std::string> suspects_;
};

/// The list for the record of a run's start, which counts if the run does not end.
std::vector<std::string> entered_mount_points(const mount_table& mounts);

} // namespace weir::folder_sync

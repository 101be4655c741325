#pragma once
// The paths of a local folder that its backup leaves out: by a pattern, as a cache, or as another file system.
#include "actors/collections/folder_sync/mount_table.hpp"
#include "node/cli/support/resolved_name.hpp"
#include "storage/import/ignore_rules.hpp"

#include <set>

namespace weir::cli {

/// Its paths are relative to the local folder.
class backup_excludes {
public:
  /// Uses the folder job that writes to the collection, or this machine's settings of `weir backup --from-here`.
  /// Without either it excludes nothing. A data set has its own patterns.
  backup_excludes(context& c, const resolved_name& name, std::string local);

  /// Returns whether the path is left out. A walk calls it for a folder before its entries.
  bool visit(const std::string& path, bool is_folder);
  /// The excluded path at or above this one, with a slash at the end of a folder; empty if there is none.
  std::string excluded_top(const std::string& path, bool is_folder) const;
  /// The topmost excluded paths that were visited.
  const std::set<std::string>& visited() const { return visited_; }

private:
  std::string local_, folder_; ///< `folder_` is the name's path; empty, or with a slash at its end
  ignore_rules rules_;
  bool excludes_caches_ = false, excludes_all_ = false;
  std::optional<weir::folder_sync::mount_table> mounts_;
  std::set<std::string> visited_;
};

} // namespace weir::cli

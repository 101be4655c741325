#pragma once
// Tells the user of `weir backup --from-here` when her backup is in trouble. The node's own alerts go to its operator,
// and a node that is gone sends none.
#include "node/cli/context.hpp"

#include <filesystem>

namespace weir::cli {

struct watched_backup {
  std::string source, collection; ///< the folder, and the id of its collection
  std::filesystem::path marks;    ///< a file for what was told
};

/// Call it after each run of the timer. It shows a desktop notification, at most once a day, if the node has a warning
/// for the backup, if the run was refused, or if three days have had no run that reached the node. `is_outage` says
/// that `failure` is of the last kind.
void report_backup_trouble(context& c, const watched_backup& backup, const status& failure, bool is_outage);

} // namespace weir::cli

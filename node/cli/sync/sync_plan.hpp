#pragma once
// Lists a collection through the API, and plans a run of `weir sync` against it.
#include "actors/folder_sync/folder_planner.hpp"
#include "node/cli/context.hpp"

namespace weir::cli::folder_sync {

using weir::folder_sync::failure_of;
using weir::folder_sync::file_kind;
using weir::folder_sync::planned_file;

struct sync_target {
  std::string route;     ///< empty for a collection that does not exist yet
  std::string folder;    ///< in the collection; empty, or with a slash at its end
  bool has_modes = true; ///< false for a node of an earlier release, which stores neither modes nor links
  bool has_attributes = true;
  bool keeps_versions = false, is_encrypted = false;
  std::chrono::seconds retry_for{};
  std::optional<std::vector<std::string>> mount_points{}; ///< as earlier runs have recorded them

  /// Repeats a step while the node restarts or its cluster fails over, until the pauses add up to `retry_for`.
  status with_retries(const std::function<status()>& attempt) const;
};

struct sync_plan : weir::folder_sync::sync_plan {
  std::uint64_t existing = 0; ///< the files that the collection has below the target's folder
};

/// Whether the error says that the node cannot serve any request just now.
bool is_outage(const error& e);

weir::folder_sync::folder_limits limits_of(const context& c);
result<sync_plan> make_plan(context& c, const sync_target& target, const ignore_rules& excluded);

} // namespace weir::cli::folder_sync

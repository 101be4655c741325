#pragma once
// The collection that `weir sync` writes to, and how it retries while the node is away.
#include "actors/collections/folder_sync/planned_file.hpp"
#include "node/cli/context.hpp"

namespace weir::cli::folder_sync {

using weir::folder_sync::file_kind;
using weir::folder_sync::planned_file;

struct sync_target {
  std::string route;  ///< empty for a collection that does not exist yet
  std::string folder; ///< in the collection; empty, or with a slash at its end
  bool keeps_versions = false, is_encrypted = false;
  std::chrono::seconds retry_for{};
  json::value backup{}; ///< the source of the backup that mirrors `folder`, if there is one

  /// Repeats a step while the node restarts or its cluster fails over, until the pauses add up to `retry_for`.
  status with_retries(const std::function<status()>& attempt) const;
};

/// Whether the error is transient, or something other than the node has answered without refusing, such as a captive
/// portal. An unattended sync outlasts those too.
bool is_outage(const error& e);

} // namespace weir::cli::folder_sync

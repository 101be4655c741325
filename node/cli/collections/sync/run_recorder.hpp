#pragma once
// Records a run of `weir sync` on the node.
#include "actors/collections/folder_sync/sync_sink.hpp"
#include "node/cli/context.hpp"

#include <thread>

namespace weir::cli {

/// Every request may be repeated after an error.
class run_recorder {
public:
  /// `route` is that of the collection, or empty if a dry run has not created it. `source` is recorded as it is.
  run_recorder(client& node, std::string route, const std::string& source, std::string folder);

  using path_list = std::vector<std::string>;

  /// The mount points that earlier runs of this source have recorded, if any has. Call it before `begin`.
  result<std::optional<path_list>> read_mount_points();
  /// `attributes` are those of the source folder itself. A thread repeats the request until `end`, so that the node
  /// can tell this run from one that was killed.
  status begin(bool deletes, const std::string& attributes = {}, const path_list& mount_points = {});
  /// errc::precondition if that is most of the folder's files, and another source has stored them.
  status check_deletion(std::uint64_t deleting, std::uint64_t existing);
  /// Does nothing without `begin`.
  status end(const weir::folder_sync::run_report& report);
  status end(const sync_outcome& outcome) { return end(weir::folder_sync::run_report{outcome, {}}); }
  /// After `end`: what the node has noted about the run.
  const std::vector<std::string>& notes_of_node() const { return notes_of_node_; }

private:
  client& node_;
  std::string route_, host_, source_, folder_, key_;
  std::vector<std::string> notes_of_node_;
  std::uint64_t number_ = 0;
  std::jthread heartbeat_;
};

} // namespace weir::cli

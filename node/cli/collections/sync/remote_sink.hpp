#pragma once
// The sink of `weir sync`: a collection behind a node's HTTP API. Its methods block, and return tasks that have ended.
#include "actors/collections/folder_sync/sync_sink.hpp"
#include "node/cli/collections/sync/run_recorder.hpp"
#include "node/cli/collections/sync/sync_sender.hpp"

#include <map>

namespace weir::cli::folder_sync {

class remote_sink final : public weir::folder_sync::sync_sink {
public:
  using stored_file = weir::folder_sync::stored_file;

  /// `node`, `target` and `bar` outlive the run. A dry run is not recorded.
  remote_sink(client& node, const sync_target& target, const std::string& source, progress& bar, bool dry_run)
      : node_{node}, target_{target}, recorder_{node, target.route, source, target.folder}, sender_{node, target, bar},
        dry_run_{dry_run} {}

  // These answer from the listing that `open` has read.
  result<std::optional<stored_file>> find(const std::string& path) const override;
  result<std::string> next_path(const std::string& prefix, const std::string& after) const override;
  status each_file(const std::function<void(const weir::folder_sync::listed_file&)>& visit) const override;

  task<nothing> open(weir::folder_sync::plan_options& options) override;
  task<std::vector<status>> copy(std::span<const planned_file> files) override { return sender_.copy(files); }
  task<nothing> store(std::span<planned_file> files, upload_listener& listener) override {
    return to_result(sender_.send(files, listener));
  }
  status check_deletion(const weir::folder_sync::sync_plan& plan) override;
  task<std::vector<status>> remove(std::span<const std::string> paths) override { return sender_.remove(paths); }
  task<nothing> close(const weir::folder_sync::run_report& report, const status& done) override;
  std::uint64_t sent_bytes() const override { return sender_.sent_bytes(); }
  const std::vector<std::string>& notes_of_node() const { return recorder_.notes_of_node(); }

private:
  status begin_run(const weir::folder_sync::plan_options& options);
  status read_listing();

  client& node_;
  const sync_target& target_;
  run_recorder recorder_;
  sync_sender sender_;
  bool dry_run_;
  std::map<std::string, stored_file> entries_;
};

} // namespace weir::cli::folder_sync

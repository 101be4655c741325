#pragma once
// Carries out the plan of `weir sync`. It continues after a path that fails, unless every other would fail too.
#include "node/cli/progress.hpp"
#include "node/cli/sync/sync_plan.hpp"

#include <atomic>
#include <mutex>

namespace weir::cli::folder_sync {

class sync_sender {
public:
  /// `node` and `bar` outlive it.
  sync_sender(client& node, std::string route, progress& bar) : node_{node}, route_{std::move(route)}, bar_{bar} {}

  /// Makes entries from the bytes that the collection has. Returns the files for which that failed, to be uploaded.
  result<std::vector<planned_file>> copy(const std::vector<planned_file>& files);
  status send(const std::vector<planned_file>& files);
  /// Returns the number of files that were removed.
  result<std::uint64_t> remove(const std::vector<std::string>& paths);

  std::uint64_t sent_bytes() const { return sent_; }
  std::uint64_t sent_files() const { return sent_files_; }
  const std::vector<error>& failures() const { return failures_; }

private:
  void send_batch(client& node, const std::vector<const planned_file*>& files);
  status send_whole(client& node, const planned_file& f);
  result<std::string> find_upload(const planned_file& f);
  status send_in_parts(const planned_file& f);
  status put(client& node, const std::string& target, bytes_view rest);
  void count(std::uint64_t done, std::uint64_t sent);
  void record(const planned_file& f, const status& s);
  status outcome();

  client& node_;
  std::string route_;
  std::atomic<bool> takes_batches_ = true; ///< until the node has refused one
  std::mutex mutex_;                       ///< of the members below
  progress& bar_;
  std::uint64_t done_ = 0, sent_ = 0, sent_files_ = 0;
  std::vector<error> failures_;
  status outcome_; ///< the first error that ends the command
};

} // namespace weir::cli::folder_sync

#pragma once
// Carries out the plan of `weir sync`. It continues after a path that fails, unless every other would fail too.
#include "node/cli/commands/path_filter.hpp"
#include "node/cli/commands/room_waiter.hpp"
#include "node/cli/progress.hpp"
#include "node/cli/sync/sync_plan.hpp"

#include <atomic>
#include <mutex>
#include <set>

namespace weir::cli::folder_sync {

class sync_sender {
public:
  /// The arguments outlive it.
  sync_sender(client& node, const sync_target& target, progress& bar)
      : node_{node}, target_{target}, route_{target.route}, bar_{bar} {}

  /// Makes entries from the bytes that the collection has. Returns the files for which that failed, to be uploaded.
  result<std::vector<planned_file>> copy(const std::vector<planned_file>& files);
  status send(const std::vector<planned_file>& files);
  /// Returns the number of files that were removed.
  result<std::uint64_t> remove(const std::vector<std::string>& paths);

  std::uint64_t sent_bytes() const { return sent_; }
  std::uint64_t sent_files() const { return sent_files_; }
  const std::vector<error>& failures() const { return failures_; }
  /// The files that grew while they were read.
  const noted_paths& grown() const { return grown_; }

private:
  using live_reader = weir::folder_sync::live_reader;
  static constexpr std::size_t requests_at_once = 4;

  status with_retries(const std::function<status()>& attempt);
  status when_room(const std::function<status()>& attempt);
  result<json::value> post(client& node, const std::string& route, const std::string& body);
  status finish_reading(const planned_file& f, const live_reader& file);
  result<bytes> read_whole(const planned_file& f, live_reader& file);
  std::uint64_t part_size() const;
  void send_alone(client& node, const planned_file& f);
  void send_batch(client& node, const std::vector<const planned_file*>& files);
  status try_batch(client& node, std::vector<const planned_file*>& pending, std::vector<const planned_file*>& alone);
  status send_whole(client& node, const planned_file& f, live_reader& file);
  result<std::string> find_upload(client& node, const planned_file& f);
  status send_in_parts(client& node, const planned_file& f, live_reader& file);
  result<std::uint64_t> send_parts(client& node, const planned_file& f, live_reader& file, const std::string& upload);
  status put(client& node, const std::string& target, bytes_view rest);
  bool adapt_to_refusal(std::uint64_t body_size);
  void count(std::uint64_t done, std::uint64_t sent);
  void record(const planned_file& f, const status& s);
  status outcome();

  client& node_;
  const sync_target& target_;
  std::string route_;
  std::atomic<bool> takes_batches_ = true;           ///< until the node has refused one
  std::atomic<std::uint64_t> max_body_ = UINT64_MAX; ///< until a proxy has refused a request's size
  std::mutex mutex_;                                 ///< of the members below
  progress& bar_;
  std::uint64_t done_ = 0, sent_ = 0, sent_files_ = 0;
  std::vector<error> failures_;
  std::set<std::string> spared_; ///< the old paths of moved files that could not be stored
  noted_paths grown_;
  status outcome_; ///< the first error that ends the command
  room_waiter room_{[this](const std::string& why) {
    const std::lock_guard guard{mutex_};
    bar_.show(why, done_);
  }};
};

} // namespace weir::cli::folder_sync

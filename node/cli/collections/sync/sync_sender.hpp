#pragma once
// The writing requests of `remote_sink`. It continues after a path that fails, unless every other would fail too.
#include "actors/collections/folder_sync/sync_sink.hpp"
#include "node/cli/collections/sync/sync_target.hpp"
#include "node/cli/progress.hpp"
#include "node/cli/support/room_waiter.hpp"

#include <atomic>
#include <mutex>

namespace weir::cli::folder_sync {

using weir::folder_sync::upload_listener;

class sync_sender {
public:
  /// The arguments outlive it.
  sync_sender(client& node, const sync_target& target, progress& bar)
      : node_{node}, target_{target}, route_{target.route}, bar_{bar} {}

  // See sync_sink.hpp.
  result<std::vector<status>> copy(std::span<const planned_file> files);
  status send(std::span<planned_file> files, upload_listener& listener);
  result<std::vector<status>> remove(std::span<const std::string> paths);
  std::uint64_t sent_bytes() const { return sent_; }

private:
  using live_reader = weir::folder_sync::live_reader;
  static constexpr std::size_t requests_at_once = 4, copies_at_once = 16;

  status with_retries(const std::function<status()>& attempt);
  status when_room(const std::function<status()>& attempt);
  result<json::value> post(client& node, const std::string& route, const std::string& body);
  std::uint64_t part_size() const;
  void send_alone(client& node, planned_file& f);
  void send_batch(client& node, const std::vector<planned_file*>& files);
  status try_batch(client& node, std::vector<planned_file*>& pending, std::vector<planned_file*>& alone);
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
  std::atomic<bool> is_disk_full_ = false;           ///< even a small batch was refused
  std::atomic<std::uint64_t> max_body_ = UINT64_MAX; ///< until a proxy has refused a request's size
  std::mutex mutex_;                                 ///< of the members below
  progress& bar_;
  std::uint64_t done_ = 0, sent_ = 0;
  upload_listener* listener_ = nullptr; ///< of the current `send`
  status outcome_;                      ///< the first error that ends the command
  room_waiter room_{[this](const std::string& why) {
    const std::lock_guard guard{mutex_};
    bar_.show(why, done_);
  }};
};

} // namespace weir::cli::folder_sync

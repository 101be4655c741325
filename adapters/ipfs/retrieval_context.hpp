#pragma once
// The threads and connections of one `network_fetcher`, and the fetches and reads that run on them. Internal.
//
// Sessions run on the loop of the libp2p host. A node without a swarm starts a loop at its first fetch.
#include "adapters/ipfs/http_hosts.hpp"
#include "adapters/ipfs/lookup_queue.hpp"
#include "adapters/ipfs/network_fetcher.hpp"
#include "adapters/libp2p/core/worker_pool.hpp"

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <set>

namespace weir::ipfs {

/// A fetch or a read. The context owns it from `add` to `remove`.
class retrieval_job {
public:
  virtual ~retrieval_job() = default;
  /// Makes the job end, now or soon. Loop thread.
  virtual void stop(const error& reason) = 0;
};

class retrieval_context : public std::enable_shared_from_this<retrieval_context> {
public:
  explicit retrieval_context(fetcher_options chosen) : options{std::move(chosen)} {}

  // Any thread

  /// Runs the task on the loop. Returns false, and drops it, once `stop` has been called.
  bool post(loop::task task);
  void set_finder(provider_finder finder);
  /// Stops all jobs and waits for them. Not for the loop thread.
  void stop();

  const fetcher_options options;
  std::atomic<std::size_t> read_ahead_bytes{0}; ///< that all reads hold or expect

  // Loop thread

  using found_providers = std::function<void(const std::vector<std::string>& origins, bool is_local)>;
  /// As `provider_finder`, but `found` runs on the loop. A stop of the returned source ends the lookup, and one is
  /// requested when it has ended.
  std::stop_source find_providers(const cid& block, const found_providers& found);
  void add(const std::shared_ptr<retrieval_job>& job);
  void remove(const std::shared_ptr<retrieval_job>& job);

  loop::uv_loop& event_loop() const { return options.host != nullptr ? options.host->event_loop() : *own_loop_; }
  http_hosts& hosts() { return *hosts_; }
  /// The pools are separate, so that a slow disk does not delay reads.
  libp2p::worker_pool& writers() { return *writers_; }
  libp2p::worker_pool& verifiers() { return *verifiers_; }

private:
  std::mutex mutex_, finder_mutex_;
  std::condition_variable idle_;
  bool is_stopped_ = false;
  std::set<std::shared_ptr<retrieval_job>> jobs_; ///< changed on the loop, under `mutex_`
  provider_finder finder_;
  std::unique_ptr<loop::uv_loop> own_loop_;
  std::optional<libp2p::worker_pool> writers_, verifiers_;
  std::optional<http_hosts> hosts_;
  std::optional<lookup_queue> lookups_;
};

} // namespace weir::ipfs

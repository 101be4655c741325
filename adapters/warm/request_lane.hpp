#pragma once
// Threads that run blocking requests of one kind. They start on demand, and each has its own HTTP client.
#include "adapters/warm/provider_client.hpp"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <set>
#include <thread>

namespace weir::warm {

struct lane_limits {
  std::size_t threads = 1;
  std::size_t threads_per_key = 1; ///< so that a slow provider cannot occupy the lane
  std::size_t waiting = 1024;
};

class request_lane {
public:
  using job = std::function<void(provider_client&)>;

  request_lane(lane_limits limits, provider_options options) : limits_{limits}, options_{std::move(options)} {}
  request_lane(const request_lane&) = delete;
  request_lane& operator=(const request_lane&) = delete;
  /// Drops the waiting jobs, cancels the HTTP requests and waits for the running jobs.
  ~request_lane();

  /// False if too many jobs are waiting. Only the lane's owner calls it.
  bool add(std::string key, job work);

private:
  struct keyed_job {
    std::string key;
    job work;
  };
  void run(provider_client& client);

  lane_limits limits_;
  provider_options options_;
  std::vector<std::unique_ptr<provider_client>> clients_;
  std::vector<std::thread> threads_;

  std::mutex mutex_; ///< for the members below
  std::condition_variable changed_;
  std::deque<keyed_job> waiting_;
  std::multiset<std::string> running_;
  bool stopping_ = false;
};

} // namespace weir::warm

#pragma once
// Runs blocking or CPU-heavy jobs off the loop thread, in order of submission. Threads start on demand.
// The queue has no limit of its own: each user bounds the jobs that it has outstanding.
#include "adapters/loop/uv_loop.hpp"

namespace weir::libp2p {

class worker_pool {
public:
  /// Runs on a worker and returns its continuation, which runs on the loop. Either may be destroyed on a worker, so
  /// they must not own streams, timers or other objects of the loop.
  using job = std::function<loop::task()>;

  worker_pool(loop::uv_loop& loop, std::size_t max_threads);
  worker_pool(const worker_pool&) = delete;
  worker_pool& operator=(const worker_pool&) = delete;
  /// Drops queued jobs and does not wait for running ones. Their continuations are dropped.
  ~worker_pool();

  void submit(job work);
  /// Drops queued and later jobs, and waits for the running ones.
  void join();

private:
  struct state;
  std::shared_ptr<state> state_;
};

} // namespace weir::libp2p

#include "adapters/libp2p/core/worker_pool.hpp"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>
#include <vector>

namespace weir::libp2p {

struct worker_pool::state {
  loop::uv_loop* loop = nullptr; ///< null once the pool has stopped
  std::size_t max_threads = 0, idle = 0;
  std::mutex mutex;
  std::condition_variable changed;
  std::deque<job> queue;
  std::vector<std::thread> threads;

  void work() {
    std::unique_lock lock{mutex};
    for (;;) {
      ++idle;
      changed.wait(lock, [this] { return !loop || !queue.empty(); });
      --idle;
      if (!loop)
        return;
      auto next = std::move(queue.front());
      queue.pop_front();
      lock.unlock();
      auto continuation = next();
      next = nullptr;
      lock.lock();
      if (loop)
        loop->wake(std::move(continuation));
    }
  }

  std::vector<std::thread> stop() {
    std::lock_guard lock{mutex};
    loop = nullptr;
    queue.clear();
    changed.notify_all();
    return std::move(threads);
  }
};

worker_pool::worker_pool(loop::uv_loop& loop, std::size_t max_threads) : state_{std::make_shared<state>()} {
  state_->loop = &loop;
  state_->max_threads = max_threads > 0 ? max_threads : 1;
}

worker_pool::~worker_pool() {
  for (auto& thread : state_->stop())
    thread.detach();
}

void worker_pool::submit(job work) {
  std::unique_lock lock{state_->mutex};
  if (!state_->loop)
    return;
  state_->queue.push_back(std::move(work));
  if (state_->queue.size() > state_->idle && state_->threads.size() < state_->max_threads)
    state_->threads.emplace_back([shared = state_] { shared->work(); });
  lock.unlock();
  state_->changed.notify_one();
}

void worker_pool::join() {
  for (auto& thread : state_->stop())
    thread.join();
}

} // namespace weir::libp2p

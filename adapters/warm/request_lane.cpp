#include "adapters/warm/request_lane.hpp"

#include <algorithm>

#include <pthread.h>

namespace weir::warm {

request_lane::~request_lane() {
  {
    const std::lock_guard lock{mutex_};
    stopping_ = true;
  }
  changed_.notify_all();
  for (const auto& client : clients_)
    client->cancel();
  for (auto& thread : threads_)
    thread.join();
}

bool request_lane::add(std::string key, job work) {
  const std::lock_guard lock{mutex_};
  if (waiting_.size() >= limits_.waiting)
    return false;
  waiting_.push_back({std::move(key), std::move(work)});
  if (threads_.size() < std::min(limits_.threads, waiting_.size() + running_.size())) {
    clients_.push_back(std::make_unique<provider_client>(options_));
    threads_.emplace_back([this, client = clients_.back().get()] { run(*client); });
  }
  changed_.notify_one();
  return true;
}

// A job that waits for its key needs no wake-up: the thread that frees the key looks for the next job itself.
void request_lane::run(provider_client& client) {
  pthread_setname_np(pthread_self(), "warm");
  const auto may_start = [this](const keyed_job& next) { return running_.count(next.key) < limits_.threads_per_key; };
  std::unique_lock lock{mutex_};
  while (!stopping_) {
    const auto next = std::ranges::find_if(waiting_, may_start);
    if (next == waiting_.end()) {
      changed_.wait(lock);
      continue;
    }
    const auto entry = running_.insert(next->key);
    auto work = std::move(next->work);
    waiting_.erase(next);
    lock.unlock();
    std::exchange(work, {})(client); // also destroys it outside the lock
    lock.lock();
    running_.erase(entry);
  }
}

} // namespace weir::warm

#include "adapters/ipfs/retrieval_context.hpp"

#include <utility>

namespace weir::ipfs {

bool retrieval_context::post(loop::task task) {
  constexpr std::size_t max_writers = 32, max_verifiers = 4;
  const std::lock_guard lock{mutex_};
  if (is_stopped_)
    return false;
  if (!writers_) {
    if (options.host == nullptr) {
      own_loop_ = std::make_unique<loop::uv_loop>("retrieval");
      own_loop_->start();
    }
    writers_.emplace(event_loop(), max_writers);
    verifiers_.emplace(event_loop(), max_verifiers);
    event_loop().wake([this] {
      hosts_.emplace(event_loop());
      lookups_.emplace(event_loop());
    });
  }
  return event_loop().wake(std::move(task));
}

void retrieval_context::set_finder(provider_finder finder) {
  const std::lock_guard lock{finder_mutex_};
  finder_ = std::move(finder);
}

std::stop_source retrieval_context::find_providers(const cid& block, const found_providers& found) {
  std::stop_source lookup;
  const auto report = [weak = weak_from_this(), lookup, found](std::vector<std::string> origins, bool is_local) {
    if (const auto self = weak.lock())
      self->post([source = lookup, found, origins = std::move(origins), is_local]() mutable {
        if (origins.empty())
          source.request_stop();
        found(origins, is_local);
      });
  };
  lookups_->add(lookup.get_token(), [this, block, report, token = lookup.get_token()] {
    const std::lock_guard lock{finder_mutex_};
    finder_ ? finder_(block, token, report) : report({}, false);
  });
  return lookup;
}

void retrieval_context::add(const std::shared_ptr<retrieval_job>& job) {
  const std::lock_guard lock{mutex_};
  jobs_.insert(job);
}

void retrieval_context::remove(const std::shared_ptr<retrieval_job>& job) {
  const std::lock_guard lock{mutex_};
  jobs_.erase(job);
  idle_.notify_all();
}

void retrieval_context::stop() {
  set_finder({});
  std::unique_lock lock{mutex_};
  if (std::exchange(is_stopped_, true) || !writers_)
    return;
  lock.unlock();
  event_loop().run([this] {
    for (const auto& job : std::vector(jobs_.begin(), jobs_.end()))
      job->stop(libp2p::shutdown_error());
  });
  lock.lock();
  idle_.wait(lock, [this] { return jobs_.empty(); });
  lock.unlock();
  writers_->join();
  verifiers_->join();
  event_loop().run([this] {
    hosts_.reset();
    lookups_.reset();
  });
  if (own_loop_)
    own_loop_->stop();
}

} // namespace weir::ipfs

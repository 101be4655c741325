#include "actors/ipfs/peer_retrievals.hpp"

#include <utility>

namespace weir::ipfs {

bool peer_retrievals::request(const std::string& peer, const cid& block) {
  const std::lock_guard lock{mutex_};
  if (const auto known = waiting_.find(block); known != waiting_.end()) {
    if (known->second.size() < max_peers_per_block)
      known->second.insert(peer);
    return known->second.contains(peer);
  }
  const auto own = queues_.find(peer);
  if (!listener_ || failed_.contains(block) || failed_.size() >= max_failures || waiting_.size() >= max_waiting
      || (own != queues_.end() && own->second.size() >= max_waiting_per_peer))
    return false;
  waiting_[block].insert(peer);
  queues_[peer].push_back(block);
  listener_();
  return true;
}

void peer_retrievals::set_listener(std::function<void()> listener) {
  const std::lock_guard lock{mutex_};
  listener_ = std::move(listener);
  waiting_.clear();
  queues_.clear();
  failed_.clear();
}

std::optional<cid> peer_retrievals::take() {
  const std::lock_guard lock{mutex_};
  if (queues_.empty())
    return std::nullopt;
  auto next = queues_.upper_bound(last_peer_);
  if (next == queues_.end())
    next = queues_.begin();
  last_peer_ = next->first;
  auto block = std::move(next->second.front());
  next->second.pop_front();
  if (next->second.empty())
    queues_.erase(next);
  return block;
}

void peer_retrievals::finish(const cid& block, const result<bytes>& outcome) {
  if (outcome)
    retrieved.put(block, *outcome);
  std::unique_lock lock{mutex_};
  if (!outcome)
    failed_.insert(block);
  const auto peers = std::exchange(waiting_[block], {});
  waiting_.erase(block);
  lock.unlock();
  for (const auto& peer : peers)
    on_finished_(peer);
}

void peer_retrievals::forget_failures() {
  const std::lock_guard lock{mutex_};
  failed_.clear();
}

} // namespace weir::ipfs

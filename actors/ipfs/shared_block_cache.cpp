#include "actors/ipfs/shared_block_cache.hpp"

namespace weir {

void shared_block_cache::put(const cid& id, bytes_view block) {
  put(id, std::make_shared<const bytes>(to_bytes(block)));
}

void shared_block_cache::put(const cid& id, const std::shared_ptr<const bytes>& block) {
  entry added{std::string{as_text(id.multihash())}, block};
  const std::lock_guard lock{mutex_};
  if (index_.contains(added.multihash))
    return;
  entries_.push_front(std::move(added));
  index_.emplace(entries_.front().multihash, entries_.begin());
  for (bytes_ += block->size() + entry_overhead; bytes_ > max_bytes_; entries_.pop_back()) {
    bytes_ -= entries_.back().block->size() + entry_overhead;
    index_.erase(entries_.back().multihash);
  }
}

bool shared_block_cache::get(const cid& id, bytes& out) {
  std::unique_lock lock{mutex_};
  const auto found = index_.find(as_text(id.multihash()));
  if (found == index_.end())
    return false;
  entries_.splice(entries_.begin(), entries_, found->second);
  const auto block = found->second->block;
  lock.unlock();
  out.assign(block->begin(), block->end());
  return true;
}

bool shared_block_cache::contains(const cid& id) const {
  const std::lock_guard lock{mutex_};
  return index_.contains(as_text(id.multihash()));
}

} // namespace weir

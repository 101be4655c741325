#include "actors/ipfs/shared_block_cache.hpp"

namespace weir {

void shared_block_cache::put(const cid& id, bytes_view block) {
  put(id, std::make_shared<const bytes>(to_bytes(block)));
}

void shared_block_cache::put(const cid& id, const std::shared_ptr<const bytes>& block) {
  const auto weight = block->size() + entry_overhead;
  const std::lock_guard lock{mutex_};
  if (weight <= max_bytes_)
    blocks_.put(std::string{as_text(id.multihash())}, block, weight);
}

bool shared_block_cache::get(const cid& id, bytes& out) {
  std::unique_lock lock{mutex_};
  const auto* found = blocks_.find(std::string{as_text(id.multihash())});
  if (found == nullptr)
    return false;
  const auto block = *found; // NOLINT(performance-unnecessary-copy-initialization): it outlives the lock
  lock.unlock();
  out.assign(block->begin(), block->end());
  return true;
}

bool shared_block_cache::contains(const cid& id) const {
  const std::lock_guard lock{mutex_};
  return blocks_.contains(std::string{as_text(id.multihash())});
}

} // namespace weir

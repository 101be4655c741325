#include "storage/blocks/read_leases.hpp"

#include <vector>

namespace weir {

std::shared_ptr<const void> read_leases::acquire(const cid& block) {
  const std::lock_guard lock{mutex_};
  ++blocks_[block].count;
  return {this, [self = shared_from_this(), block](const void*) { self->release(block); }};
}

void read_leases::release(const cid& block) {
  std::unique_lock lock{mutex_};
  if (--blocks_[block].count > 0)
    return;
  const auto ended = blocks_.extract(block);
  lock.unlock();
  for (const auto& [key, callback] : ended.mapped().callbacks)
    callback();
}

bool read_leases::any(const block_filter& matches, const std::string& key, std::function<void()> on_end) {
  std::vector<cid> leased;
  {
    const std::lock_guard lock{mutex_};
    leased.reserve(blocks_.size());
    for (const auto& [block, state] : blocks_)
      leased.push_back(block);
  }
  for (const auto& block : leased) {
    if (!matches(block)) // may read from disk, so it runs without the lock
      continue;
    const std::lock_guard lock{mutex_};
    const auto found = blocks_.find(block);
    if (found == blocks_.end())
      continue;
    if (on_end)
      found->second.callbacks[key] = std::move(on_end);
    return true;
  }
  return false;
}

} // namespace weir

#include "storage/blocks/block_prefetcher.hpp"

#include <algorithm>

namespace weir {

void block_prefetcher::expect(std::span<const cid> ids) {
  const std::lock_guard lock{mutex_};
  for (const auto& id : ids)
    if (std::ranges::find(entries_, id, &entry::id) == entries_.end())
      entries_.push_back({id});
  for (auto at = entries_.begin(); at != entries_.end() && entries_.size() > max_blocks;)
    at = at->at == stage::loading ? std::next(at) : entries_.erase(at);
  empty_ = entries_.empty();
  if (std::exchange(helping_, true))
    return;
  helper_ = std::async(std::launch::async, [this] {
    std::unique_lock held{mutex_};
    while (load_group(held)) {
    }
    helping_ = false;
  });
}

bool block_prefetcher::take(const cid& id, bytes& out) {
  if (empty_)
    return false;
  std::unique_lock lock{mutex_};
  for (;;) {
    const auto found = std::ranges::find(entries_, id, &entry::id);
    if (found == entries_.end())
      return false;
    if (found->at == stage::loaded) {
      const bool verified = !found->block.empty();
      if (verified)
        out.swap(found->block);
      if (!found->block.empty() && spare_.size() + entries_.size() <= max_blocks)
        spare_.push_back(std::move(found->block));
      entries_.erase(found);
      empty_ = entries_.empty();
      if (entries_.empty())
        spare_.clear();
      return verified;
    }
    if (!load_group(lock))
      loaded_.wait(lock);
  }
}

bool block_prefetcher::load_group(std::unique_lock<std::mutex>& lock) {
  std::vector<entry*> group;
  std::vector<cid> ids;
  for (auto& candidate : entries_)
    if (candidate.at == stage::queued && group.size() < group_size_) {
      candidate.at = stage::loading;
      group.push_back(&candidate);
      ids.push_back(candidate.id);
    }
  if (group.empty())
    return false;
  std::vector<bytes> blocks(ids.size());
  for (std::size_t i = 0; i < blocks.size() && !spare_.empty(); ++i) {
    blocks[i] = std::move(spare_.back());
    spare_.pop_back();
  }
  lock.unlock();
  load_(ids, blocks);
  lock.lock();
  for (std::size_t i = 0; i < group.size(); ++i) {
    group[i]->block = std::move(blocks[i]);
    group[i]->at = stage::loaded;
  }
  loaded_.notify_all();
  return true;
}

} // namespace weir

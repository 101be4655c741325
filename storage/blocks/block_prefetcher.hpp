#pragma once
// Reads and verifies the blocks that a sequential reader has announced, and hands it the buffers. One helper thread
// works on the queue. A reader whose block is not ready works on it too, so that blocks are always hashed in groups,
// which is faster than one by one. Thread-safe. It keeps at most `max_blocks`; older ones are forgotten.
#include "messages/types/cid.hpp"

#include <atomic>
#include <condition_variable>
#include <functional>
#include <future>
#include <list>
#include <mutex>
#include <span>

namespace weir {

class block_prefetcher {
public:
  static constexpr std::size_t max_blocks = 48;

  /// Sets each block that it has verified, and must empty the others: the buffers may hold earlier blocks.
  using loader = std::function<void(std::span<const cid> ids, std::span<bytes> blocks)>;

  block_prefetcher(loader load, std::size_t group_size) : load_{std::move(load)}, group_size_{group_size} {}

  void expect(std::span<const cid> ids);
  /// Removes the block from the queue. False if it was not announced or was not loaded. Keeps the previous buffer
  /// of `out` for another block, while any is queued.
  bool take(const cid& id, bytes& out);

private:
  enum class stage : std::uint8_t { queued, loading, loaded };
  struct entry {
    cid id;
    stage at = stage::queued;
    bytes block;
  };

  /// Loads the oldest queued blocks, with the lock released meanwhile. False if none is queued.
  bool load_group(std::unique_lock<std::mutex>& lock);

  const loader load_;
  const std::size_t group_size_;
  std::atomic<bool> empty_ = true; ///< lets other reads skip the lock
  std::mutex mutex_;
  std::condition_variable loaded_;
  std::list<entry> entries_;
  std::vector<bytes> spare_; ///< buffers to load into; a new one would have to be zeroed first
  bool helping_ = false;
  std::future<void> helper_; ///< the last member, so that its thread ends before the others are destroyed
};

} // namespace weir

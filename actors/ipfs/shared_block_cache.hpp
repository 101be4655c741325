#pragma once
// Blocks in memory by their multihash, for any thread. The least recently used ones are evicted.
#include "messages/types/cid.hpp"
#include "storage/support/lru_cache.hpp"

#include <memory>
#include <mutex>

namespace weir {

class shared_block_cache {
public:
  /// Each block counts with this much more than its size, so that tiny blocks cannot exceed the limit.
  static constexpr std::size_t entry_overhead = 384;

  explicit shared_block_cache(std::uint64_t max_bytes) : max_bytes_{max_bytes}, blocks_{max_bytes} {}

  /// The caller has verified the block.
  void put(const cid& id, bytes_view block);
  void put(const cid& id, const std::shared_ptr<const bytes>& block);
  bool get(const cid& id, bytes& out);
  bool contains(const cid& id) const;

private:
  const std::uint64_t max_bytes_;
  mutable std::mutex mutex_;
  lru_cache<std::string, std::shared_ptr<const bytes>> blocks_;
};

} // namespace weir

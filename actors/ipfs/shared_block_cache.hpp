#pragma once
// Blocks in memory by their multihash, for any thread. The least recently used ones are evicted.
#include "messages/types/cid.hpp"

#include <list>
#include <memory>
#include <mutex>
#include <unordered_map>

namespace weir {

class shared_block_cache {
public:
  /// Each block counts with this much more than its size, so that tiny blocks cannot exceed the limit.
  static constexpr std::size_t entry_overhead = 384;

  explicit shared_block_cache(std::uint64_t max_bytes) : max_bytes_{max_bytes} {}

  /// The caller has verified the block.
  void put(const cid& id, bytes_view block);
  void put(const cid& id, const std::shared_ptr<const bytes>& block);
  bool get(const cid& id, bytes& out);
  bool contains(const cid& id) const;

private:
  struct entry {
    std::string multihash;
    std::shared_ptr<const bytes> block;
  };

  const std::uint64_t max_bytes_;
  mutable std::mutex mutex_;
  std::uint64_t bytes_ = 0;
  std::list<entry> entries_;                                               ///< most recently used first
  std::unordered_map<std::string_view, std::list<entry>::iterator> index_; ///< the keys point into `entries_`
};

} // namespace weir

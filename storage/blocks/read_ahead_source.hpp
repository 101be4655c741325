#pragma once
// One reader's view of the block store. Loose blocks have no stored checksum, so it reads such a block together with
// the next ones that the reader has announced: hashing them side by side is two to eight times as fast.
// For one thread at a time. The store outlives it.
#include "storage/blocks/block_store.hpp"

#include <list>

namespace weir {

class read_ahead_source : public block_source {
public:
  static constexpr std::size_t max_announced = 64;
  /// While all readers together hold this many blocks, none reads ahead.
  static constexpr std::size_t max_held_by_all = 48;

  explicit read_ahead_source(block_store& store) : store_{store} {}

  void expect(std::span<const cid> ids) override;
  /// Returns the announced blocks that were not read, and forgets them.
  std::vector<cid> take_announced();

private:
  struct held_block {
    cid id;
    bytes data;
    std::shared_ptr<const void> counted;
  };

  status read(const cid& id, bytes& out) override;
  /// Returns false if the first block has to be read by itself.
  bool read_group(std::span<const cid> ids, bytes& first);

  block_store& store_;
  std::vector<cid> announced_;
  std::list<held_block> held_;
};

} // namespace weir

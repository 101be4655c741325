#pragma once
// Blocks on their way into a piece. The block store hashes a block the first
// time that this process reads it, which may be weeks before it is packed, and
// what is sealed into deals cannot be mended there. So here each is hashed
// whenever it is read. A damaged copy is reported as any other,
// and the next one is read.
#include "storage/blocks/block_store.hpp"

namespace weir {

class rehashed_blocks : public block_source {
public:
  explicit rehashed_blocks(block_store& store) : store_{store} {}

private:
  status read(const cid& id, bytes& out) override {
    const cid* only = &id;
    return store_.get_hashed({&only, 1}, {&out, 1});
  }

  block_store& store_;
};

} // namespace weir

#pragma once
// Decides whether the CAR of an encrypted piece is compressed, and where its frames end.
#include "actors/model/pieces/plan.hpp"
#include "storage/encrypted/pack_compressor.hpp"
#include "storage/ipld/block_io.hpp"

namespace weir {

/// False if samples show that compressing the CAR would waste a pass over it. A small CAR is always tried, and so is
/// one with a block that cannot be read, so that the packing reports it. Blocks, and reads at most 32 samples.
bool may_compress_well(const planned_segment& car, block_source& blocks);

/// An owner who sees the piece's size could learn whether its own bytes resemble those of another. So a frame has the
/// blocks of one owner, and the names of several owners are not compressed.
encrypted::frame_layout frame_layout_of(const planned_segment& car, bool has_several_owners);

} // namespace weir

#pragma once
// Lists the blocks of a plain CAR from its attachments.
#include "storage/blocks/pack_lister.hpp"

namespace weir::encrypted {

/// A `pack_lister`. It accepts only block offsets that leave no room for another block, and have at most 64 MiB.
result<bool> list_attached_blocks(const plain_car_read& read, std::uint64_t size, const listed_block_visitor& visit);

} // namespace weir::encrypted

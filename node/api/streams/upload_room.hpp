#pragma once
// Holds or refuses an upload before its first byte if the disk has no room for it.
#include "node/operations/core/context.hpp"

namespace weir::api {

/// `size` is what the sender has announced. The disk account checks the bytes again as they arrive. The task ends at
/// once, unless an offload or a packing is making the room.
task<nothing> check_disk_room(const context& c, std::uint64_t size);

} // namespace weir::api

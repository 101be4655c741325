#pragma once
// Refuses an upload before its first byte if the disk has no room for it.
#include "node/operations/core/services.hpp"

namespace weir::api {

/// `size` is what the sender has announced. The disk account checks the bytes again as they arrive.
status check_disk_room(const services& node, std::uint64_t size);

} // namespace weir::api

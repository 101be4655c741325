#pragma once
// Lists the blocks of a compressed pack without decompressing all of it.
#include "messages/types/cid.hpp"

#include <functional>

namespace weir {

/// Fills all of `out` with the bytes of the plain CAR at `offset`, or fails.
using plain_car_read = std::function<status(std::uint64_t offset, std::span<std::uint8_t> out)>;
using listed_block_visitor = std::function<status(const cid& id, std::uint64_t offset, std::uint64_t size)>;

/// Visits every block of the CAR in order, and passes on the visitor's error. Returns false before any visit if the CAR
/// has no complete list. The program supplies it, because the list is part of the format of encrypted pieces.
using pack_lister = result<bool> (*)(const plain_car_read& read, std::uint64_t size, const listed_block_visitor& visit);

} // namespace weir

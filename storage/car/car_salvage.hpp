#pragma once
// Indexes a CAR or a piece that may be truncated or damaged anywhere, including its header, its frame lengths and its
// index. Memory: about 100 bytes a block.
#include "storage/car/car_file.hpp"

namespace weir {

struct salvaged_car {
  car_index index;
  status damage; ///< the first structural error; `index` then lists the blocks that still match their CIDs
};

/// Follows the frames without hashing the blocks, and falls back to `search_car` if that fails.
/// Fails if the file cannot be read, or if it is damaged and has no intact block.
result<salvaged_car> salvage_car(const std::filesystem::path& path);

/// Finds every block that matches its CID by hashing, without trusting any length or index. The roots are those of the
/// file's first header, if that can be read.
result<car_index> search_car(const std::filesystem::path& path);

} // namespace weir

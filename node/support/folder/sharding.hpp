#pragma once
// Compares the file blocks/SHARDING with the folders in which the loose blocks lie.
#include "storage/blocks/flatfs.hpp"

namespace weir {

/// Fails with errc::corrupt if the file is valid and the first loose block is not where it says. One wrong bit can turn
/// a sharding into another, under which no block would be found.
status check_sharding_fits(const std::filesystem::path& blocks);

/// Returns the sharding that fits one block of each folder, or that of a new store if there is none.
flatfs_sharding infer_sharding(const std::filesystem::path& blocks);

} // namespace weir

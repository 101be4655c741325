#pragma once
// The part of `car extract --all` that restores data sets. Only the index says how the parts of a split file are
// joined.
#include "node/cli/store/downloads/output_sync.hpp"
#include "node/cli/store/offline/car_input.hpp"

namespace weir::cli {

/// Writes the files of each index among `roots` to `out`/INDEX_CID, provided that one of its CARs is there too. The
/// CARs of a data set that was written completely are removed from `roots`. Warns of a file that seems to be split
/// between the other roots. Returns the exit status.
int extract_datasets(context& c, opened_cars& cars, std::vector<cid>& roots, const std::filesystem::path& out,
                     output_sync& disks);

} // namespace weir::cli

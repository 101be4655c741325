#pragma once
// Shows a collection through the interface of a data set's files, for `weir mount`.
#include "node/cli/datasets/dataset_files.hpp"
#include "node/cli/support/resolved_name.hpp"

namespace weir::cli {

/// Lists a folder when it is first used, and keeps that listing, so a file never changes while it is mounted.
/// `c` outlives the result.
opened_dataset open_collection_files(context& c, resolved_name name);

} // namespace weir::cli

#pragma once
// The files of a data set as a stored tree.
#include "node/cli/datasets/dataset_files.hpp"
#include "node/cli/store/downloads/stored_tree.hpp"

namespace weir::cli {

std::unique_ptr<stored_tree> open_dataset_tree(opened_dataset set);

} // namespace weir::cli

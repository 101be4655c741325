#pragma once
// How the scans of a data set see its source: the excludes, and what counts as a change.
#include "actors/datasets/preparation_task.hpp"
#include "actors/model/datasets/dataset_options.hpp"

namespace weir::datasets {

/// Validates the patterns, and drops the empty ones. Those that begin with the source as it was `typed` get its `path`.
result<std::vector<std::string>> excludes_to_save(std::vector<std::string> patterns, const std::string& typed,
                                                  const std::string& path);

/// The options of the data set's present scan, without its remote source. It blocks.
result<scan_options> scan_options_of(const task_environment& env, const dataset& set, const dataset_options& options);

} // namespace weir::datasets

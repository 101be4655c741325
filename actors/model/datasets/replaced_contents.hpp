#pragma once
// The contents of a data set that are only bookkeeping: the indexes that rescans have replaced, and the CARs that
// `weir prep prune` has taken out. They stay until the release gate lets them go, and their absence is no loss.
#include "actors/model/datasets/dataset_options.hpp"

namespace weir::datasets {

/// The CARs that have left the data set and are not removed yet. Reads one row for each CAR of the node.
result<std::vector<content>> pruned_cars_of(const records::reader& state, const std::string& dataset_id);

/// Whether it is such a CAR or an earlier index, and no recovery needs it to find the present files.
result<bool> is_replaced_content(const records::reader& state, const content& c);

/// The earlier indexes of all data sets that are no longer replicated. Reads one row for each CAR of the node.
result<std::vector<content>> retired_indexes(const records::reader& state);

} // namespace weir::datasets

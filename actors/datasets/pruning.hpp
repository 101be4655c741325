#pragma once
// `weir prep prune` takes the CARs that no kept path needs out of a data set. It is a scan that reads no source, and
// only writes the index. The CARs stay as contents until the release gate lets them go.
#include "actors/datasets/preparation_task.hpp"
#include "storage/datasets/rescan/unneeded_cars.hpp"

namespace weir::datasets {

/// Takes the unneeded CARs out of `cars`, and puts the new path list in. It blocks.
result<unneeded_cars> prune_cars(const task_environment& env, const dataset& set, std::vector<catalog_car>& cars,
                                 const interruption& check);

/// Adds to the transaction that records the index without those CARs. `set` has that index.
status record_pruning(const domain& d, const records::reader& state, dataset& set, const unneeded_cars& pruned,
                      transaction_builder& t);

} // namespace weir::datasets

#pragma once
// The transactions that take CARs and indexes out of a data set.
#include "actors/support/committer.hpp"
#include "actors/support/release_permit.hpp"
#include "messages/types/datasets.hpp"

#include <functional>

namespace weir::datasets {

/// The contents of all indexes of the data set, current and earlier, oldest first. Reads one row for each CAR of the
/// node.
result<std::vector<content>> indexes_of(const records::reader& state, const std::string& dataset_id);

/// Keeps an index that a rescan has replaced, but ends its replication: its deals are not renewed.
status retire_index(const release_permit& permit, const records::reader& state, const content_id& id,
                    transaction_builder& t);

/// Asks the release gate whether a generated CAR may leave its data set.
using car_release = std::function<result<std::optional<release_permit>>(const generation&)>;

/// Erases the generations that are only planned or get a permit, and drops the contents that no other generation
/// shares. Sets the totals of `set` to those of the rest.
status forget_generations(const records::reader& state, dataset& set, const car_release& release, epoch now,
                          unix_ms time, transaction_builder& t);

/// Removes some generations, or the data set's record when none is left.
result<transaction_builder> remove_records(const release_permit& permit, const records::reader& state,
                                           const std::string& id, epoch now, unix_ms time);

} // namespace weir::datasets

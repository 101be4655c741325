#pragma once
// The transactions that take CARs and indexes out of a data set.
#include "actors/support/committer.hpp"
#include "messages/types/datasets.hpp"

#include <functional>

namespace weir::datasets {

/// The contents of all indexes of the data set, current and earlier, oldest first. Reads one row for each CAR of the
/// node.
result<std::vector<content>> indexes_of(const records::reader& state, const std::string& dataset_id);

/// Keeps an index that a rescan has replaced, but ends its replication: its deals are not renewed.
status retire_index(const records::reader& state, const content_id& id, transaction_builder& t);

/// Erases the generations for which `forget` holds, and drops the contents that no other generation shares. Sets the
/// totals of `set` to those of the rest, all of which must be done.
status forget_generations(const records::reader& state, dataset& set,
                          const std::function<result<bool>(const generation&)>& forget, epoch now, unix_ms time,
                          transaction_builder& t);

/// Removes some generations, or the data set's record when none is left.
result<transaction_builder> remove_records(const records::reader& state, const std::string& id, epoch now,
                                           unix_ms time);

} // namespace weir::datasets

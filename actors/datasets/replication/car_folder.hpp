#pragma once
// The CAR files that a replication takes from a path, and the entries that it leaves out. Those are recorded as
// `skipped_path` under the replication's id.

#include "actors/model/datasets/replications.hpp"
#include "messages/actors/replication.hpp"

#include <set>

namespace weir::datasets {

/// Further entries are only counted, in the number of the last record.
inline constexpr std::uint32_t max_named_entries = 1000;

struct car_folder {
  std::set<std::string> cars; ///< regular files that end in .car
  std::vector<skipped_path> skipped;
};

/// A path that is no folder is taken as one CAR.
result<car_folder> list_car_folder(const replication& r);

/// Records a CAR file as number `number`, or why it cannot be used.
result<transaction_builder> record_car_file(const records::reader& state, const std::string& id, std::uint32_t number,
                                            const std::string& path, const result<inspected_car>& car, epoch now);
/// Records what the listing left out and whether all of its CARs are recorded, or why the folder cannot be used.
result<transaction_builder> record_listing(const records::reader& state, const std::string& id,
                                           const result<car_folder>& missing);

} // namespace weir::datasets

#pragma once
#include "actors/model/datasets/dataset_records.hpp"
#include "storage/datasets/catalog.hpp"

#include <algorithm>

namespace weir::datasets {

/// The generated CARs of the scans before `before_scan`, and the path list.
inline result<std::vector<catalog_car>> catalog_cars_of(const records::reader& state, const dataset& set,
                                                        std::uint32_t before_scan) {
  WEIR_TRY(const auto generations, generations_of(state, set.id));
  std::vector<catalog_car> cars;
  for (const auto& [g, written] : generations)
    if (g.scan < before_scan && g.done()) {
      cars.push_back({g.scan, g.manifest, g.root, g.piece, g.piece_size});
      cars.back().waiting = set.wait.has_car(g.index);
    }
  if (const catalog_car paths{set.path_list_scan, set.path_list}; !paths.manifest.empty())
    cars.insert(std::ranges::lower_bound(cars, paths.scan, {}, &catalog_car::scan), paths);
  return cars;
}

} // namespace weir::datasets

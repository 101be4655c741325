#pragma once
// Finds the CARs of a data set that hold no byte of a kept file. Memory does not depend on the number of files.
#include "storage/datasets/scanner.hpp"

#include <set>

namespace weir::datasets {

struct unneeded_cars {
  std::set<cid> manifests;
  /// Replaces the path list of the CARs. It also has the kept folders and links of the unneeded ones. May be empty.
  cid path_list;
};

/// An index needs a CAR, so the newest stays if no file is kept. The list is durable when this returns.
result<unneeded_cars> find_unneeded_cars(const std::filesystem::path& lists, const std::vector<catalog_car>& cars,
                                         const interruption& check);

} // namespace weir::datasets

#pragma once
// The service `datasets`. It scans data sets, generates their CARs and writes their indexes. Each step runs on the
// pool. In a cluster each core member that can read a source leases steps of it.
//
// in:  dataset_requests.hpp; events of data sets and members
// out: generations, contents and pieces; dataset.progress, dataset.completed, dataset.failed
// Survives a restart: every plan and CAR that was committed. The steps that were running start again. So does a step
// that ends with an exception, up to three times.
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/service/service.hpp"
#include "messages/actors/dataset_backends.hpp"

namespace weir::datasets {

struct preparation_parts {
  std::shared_ptr<piece_shelf> shelf;
  std::filesystem::path lists; ///< has one folder of file lists for each data set
  std::shared_ptr<const dataset_backends> backends;
  bool core = true; ///< without this role, the service only answers requests
  std::size_t workers = 0;
  bool offloads = false; ///< `keep-free` is in force, so a full disk only delays a preparation
};

std::shared_ptr<service> make_preparation_service(preparation_parts parts);

} // namespace weir::datasets

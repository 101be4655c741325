#pragma once
// The requests of the service `datasets` that start and end the serving of piece lists.
#include "actors/datasets/dataset_requests.hpp"

namespace weir {
class service;
}

namespace weir::datasets {

struct served_piece_list {
  std::string path;
  std::uint64_t pieces = 0, size = 0;
  std::string url{}; ///< left to the member that the caller has asked
  void describe(schema::builder& f);
};

struct serve_piece_list_request : dataset_request {
  static constexpr auto service = service_ids::datasets;
  using response = served_piece_list;
};

struct withdraw_piece_lists_request : dataset_request {
  static constexpr auto service = service_ids::datasets;
  using response = nothing;
};

void serve_piece_list_requests(service& datasets);

} // namespace weir::datasets

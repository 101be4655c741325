#pragma once
// One data set with its settings, its publication and its indexes.
#include "actors/model/datasets/replications.hpp"
#include "node/operations/datasets/preparations.hpp"

namespace weir::api {

struct index_car_view : datasets::replica {
  void describe(schema::builder& f);
};

struct waiting_changes_view {
  std::uint64_t files = 0, bytes = 0;
  unix_ms until{};
  epoch until_epoch = no_epoch;
  void describe(schema::builder& f);
};

struct safe_scan_view {
  cid index;
  unix_ms time;
  bool is_current = false;

  void describe(schema::builder& f);
};

struct dataset_details : assessed_dataset {
  dataset_publication publication;
  dataset_options options;
  std::vector<index_car_view> index_cars{};
  std::vector<cid> earlier_indexes{};
  bool source_missing = false;
  std::vector<std::string> piece_lists{};
  std::optional<waiting_changes_view> waiting{};
  storage_choice storage = storage_choice::market;
  std::optional<safe_scan_view> safe_scan{};
  std::uint64_t pruned_cars = 0;

  void describe(schema::builder& f);
};

struct get_dataset_request : dataset_request {
  using response = dataset_details;
};

task<dataset_details> get_dataset(const context& c, const get_dataset_request& q);

} // namespace weir::api

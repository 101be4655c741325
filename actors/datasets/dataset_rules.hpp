#pragma once
// The part of the service `datasets` that creates, changes and removes data sets. These requests only write records,
// which the other part (preparation_service.hpp) follows.
#include "actors/datasets/dataset_requests.hpp"
#include "actors/datasets/repair_scan.hpp"
#include "actors/support/service/service.hpp"
#include "messages/actors/dataset_backends.hpp"

namespace weir::datasets {

class dataset_rules : public service {
protected:
  dataset_rules(service_options options, std::shared_ptr<const dataset_backends> backends);

private:
  /// `allowed_dataset_source`, on the pool. In a cluster it is enough that a core member has the source.
  task<std::string> check_source(const std::string& path) const;
  task<dataset> create(const request_context& c, const new_dataset_request& q);
  task<dataset> rescan(const request_context& c, const rescan_dataset_request& q);
  task<dataset> move_source(const request_context& c, const move_dataset_request& q);
  task<dataset> prune(const request_context& c, const prune_dataset_request& q); // pruning.cpp
  task<bool> is_source_missing(const request_context& c, const source_missing_request& q);
  task<bool> repair(const request_context& c, const start_repair_scan& q); // repair_scan.cpp
  /// Marks the data sets as removed. Workers delete their files and records afterwards, also after a restart.
  task<nothing> remove_owned(const owner_id& owner) override;

  std::shared_ptr<const dataset_backends> backends_;
};

} // namespace weir::datasets

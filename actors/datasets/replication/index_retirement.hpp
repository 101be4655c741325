#pragma once
// Ends the replication of the indexes that rescans have replaced, and removes pruned CARs, when the release gate allows
// it.
#include "actors/model/gate/release_gate.hpp"

#include <set>

namespace weir::datasets {

struct index_survey {
  std::vector<content_id> indexes; ///< all of the data set
  std::vector<content_id> pruned_cars;
  release_gate::catalog_evidence catalog;
};

/// Reads a row for each CAR and each piece of the node, so it blocks.
result<index_survey> survey_indexes(const records::reader& state, const archive_context& archive,
                                    const std::string& dataset_id);

/// `held` has the indexes that the gate held back at the last call, and gets those of this one.
result<transaction_builder> retire_earlier_indexes(const domain& env, const records::reader& state,
                                                   const index_survey& survey, std::set<content_id>& held);

} // namespace weir::datasets

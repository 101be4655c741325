#pragma once
// Members whose records differ from the cluster's, and the feature level, as this member shows them to the operator.
#include "node/operations/core/operation.hpp"
#include "node/operations/summary/views.hpp"

namespace weir::api {

/// A member that has copied the records again because they differed keeps its old ones in this folder.
inline constexpr const char* diverged_records_folder = "records.diverged";
/// In cluster::member_table: the encoded `cluster::divergence` of this run.
inline constexpr const char* divergence_key = "diverged";

/// The names of the members. Empty on a node that is alone.
std::vector<std::string> diverged_members(const services& node);

struct consensus_check {
  std::string name, status, detail, fix;
};
/// The doctor's checks "cluster-records" and "cluster-level". None on a node that is alone.
std::vector<consensus_check> check_consensus(const services& node);
void add_divergence_attention(const context& c, summary_view& summary);

operation cluster_digest_operation();

} // namespace weir::api

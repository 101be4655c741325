#pragma once
// Members whose records differ from the cluster's, and the digest that compares them.
#include "node/operations/core/operation.hpp"

namespace weir::api {

/// A member that has copied the records again because they differed keeps its old ones in this folder.
inline constexpr const char* diverged_records_folder = "records.diverged";
/// In cluster::member_table: the encoded `cluster::divergence` of this run.
inline constexpr const char* divergence_key = "diverged";

/// The names of the members. Empty on a node that is alone.
std::vector<std::string> diverged_members(const services& node);

operation cluster_digest_operation();

} // namespace weir::api

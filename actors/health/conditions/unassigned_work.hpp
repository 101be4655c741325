#pragma once
// Finds the work that no member of a cluster can do, from what the members report about themselves.
#include "actors/health/conditions/condition.hpp"
#include "actors/health/support/health_node.hpp"

namespace weir::health {

/// The node must be a member that hears a majority.
result<std::vector<condition>> find_unassigned_work(const health_node& node);

} // namespace weir::health

#pragma once
// Finds the work that no member of a cluster can do, from what the members report about themselves.
#include "node/operations/conditions/condition.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api {

/// The node must be a member that hears a majority.
std::vector<condition> find_unassigned_work(const services& node);

} // namespace weir::api

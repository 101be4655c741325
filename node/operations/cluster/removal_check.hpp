#pragma once
// The release check for the removal of a member, which gives up all of its copies at once.
#include "messages/types/cluster.hpp"
#include "node/operations/core/context.hpp"

namespace weir::api {

/// Succeeds if a responsive member has just verified its own copy of everything that `leaving` holds. If `leaving` is
/// down, its copies already count for nothing, so the records decide about what cannot be verified in time.
/// errc::precondition.
status check_removal(const context& c, const cluster::member_id& leaving, const reply<nothing>& done);

} // namespace weir::api

#pragma once
// The release check for the removal of a member, which gives up all of its copies at once.
#include "actors/support/service/service.hpp"
#include "messages/types/cluster.hpp"

namespace weir::cluster {

/// Succeeds if a responsive member has just verified its own copy of everything that `leaving` holds. If `leaving` is
/// down, its copies already count for nothing, so the records decide about what cannot be verified in time.
/// errc::precondition.
task<nothing> check_removal(const request_context& c, member_id leaving);

} // namespace weir::cluster

#pragma once
// The release check for the removal of a member, which gives up all of its copies at once.
#include "actors/support/service/service.hpp"
#include "messages/types/cluster.hpp"

namespace weir::cluster {

/// Succeeds if a responsive member has just verified its own copy of everything that `leaving` holds. If `leaving` is
/// down, its copies already count for nothing, so the records decide about what cannot be verified in time.
/// errc::precondition.
task<nothing> check_removal(const request_context& c, member_id leaving);

/// The copies that a drain still waits for. A member that is down cannot release any, so its copies are done once other
/// members replace them. errc::precondition if it is draining, has failed, and has the only copy of something. It
/// blocks.
result<std::uint64_t> copies_left_to_drain(const cluster_context& cluster, const records::reader& state,
                                           const member_id& id);

} // namespace weir::cluster

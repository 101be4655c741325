#pragma once
// How an operation commits in a cluster.
#include "actors/support/committer.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api {

/// Unlike the committer, it reports a missing majority and an unknown outcome at once. A write that was built again
/// after an unknown outcome could take effect twice, and undo another client's write in between.
///
/// The transactions of one turn of the event loop travel in one message, because each message wakes the consensus
/// thread. `self` lives on that loop and answers `atom::wake`. A conflict is retried until `tries` are used up.
void commit_in_cluster(caf::scheduled_actor* self, const services& node, build_transaction build, commit_done done,
                       unsigned tries);

} // namespace weir::api

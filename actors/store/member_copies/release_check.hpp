#pragma once
// The release check: a copy is given up only after the members that keep the data have read and hashed theirs.
// A member that finds damage records the loss and fetches its copy again.
#include "actors/model/replicas/replicas.hpp"
#include "actors/support/service/task.hpp"

namespace weir {
class block_store;
}

namespace weir::cluster {

/// Succeeds if each of `members` has verified its copy after this call began, or was verifying it then. An empty list
/// fails. errc::unreachable if a member does not respond; in that case no member reads anything.
task<nothing> verify_copies(caf::scheduled_actor* self, const cluster_context& cluster, const replicated_object& object,
                            const std::vector<member_id>& members);

/// Reads and hashes the DAG in this member's store, or only its root. It continues after a damaged block, so that one
/// pass quarantines all that it can reach. It blocks. Errors as for `check_replica`.
status verify_dag(block_store& blocks, const cid& root, bool recursive, const read_observer& on_read);

} // namespace weir::cluster

#pragma once
// A failed commit counts as a fault until another succeeds, and an idle node makes none.
#include "actors/support/committer.hpp"
#include "actors/support/service/ask.hpp"

namespace weir {

/// Tries once to commit a transaction that changes no record. Only for a node outside a cluster.
task<committed_ptr> probe_commit(caf::scheduled_actor* self, std::chrono::milliseconds timeout,
                                 const committer& commits);

} // namespace weir

#pragma once
// Runs the operations that need a leader-only actor on the leader, whichever member and transport they arrive at.
//
// The member that was called authorizes the caller. Before the leader runs the operation it applies what that member
// had applied, and before that member answers it applies what the leader had. So a client reads its own writes.
#include "actors/model/cluster/context.hpp"
#include "node/operations/core/operation.hpp"

namespace weir::loop {
class host;
}

namespace weir::api {

/// Runs `op` here if this node leads or is alone, and otherwise on the leader. The arguments outlive the task.
task<schema::boxed> run_on_leader(const operation& op, const context& c, const schema::boxed& request);
/// Answers the other members' forwarded calls on the HTTP thread.
void serve_forwarded_operations(loop::host& http_thread, services& node);

/// Completes when this node has applied `wanted`, or everything that its cluster had committed. It completes at once on
/// a node that is alone, and also without a majority: the caller then works with what the node has.
task<nothing> await_revision(const context& c, revision wanted);
/// Ends when this member has applied everything that the cluster had committed, so that a write is not refused, or
/// found unnecessary, because of outdated records. It fails without a majority. Reads, byte streams and local
/// operations do not wait.
task<nothing> before_write(const operation& op, const context& c);

} // namespace weir::api

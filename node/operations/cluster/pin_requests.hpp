#pragma once
// The cluster's pins as the front ends see them.
#include "actors/cluster/pins/pin_requests.hpp"
#include "node/operations/core/operation.hpp"

namespace weir::api {

using cluster::cluster_pin_request;
using cluster::shown_copies;

/// Users and the operator. The pins of an FFS instance come from its configs and from POST /pins.
inline constexpr access pin_writer{access::role::account, ffs::scope::store};

struct get_cluster_pin : cluster::cluster_pin_reference {
  using response = cluster::cluster_pin_view;
};

/// errc::precondition on a node that is alone.
inline status require_replication(const context& c) {
  return cluster::require_replication(c.node->cluster.get());
}

/// Ends once this member has all that the cluster had committed, so that a pin made through one member is found through
/// the next. Without a majority it ends at once.
task<nothing> after_sync(const context& c);

/// Calls the operation without waiting for the log. A pin needs no earlier write, and the wait is a second round.
task<cluster::replicated_object> add_cluster_pin(const context& c, cluster_pin_request request);
/// The same for a removal, so call `after_sync` first.
task<cluster::replicated_object> remove_cluster_pin(const context& c, const owner_id& owner, const cid& root);
result<stored<cluster::replicated_object>> find_cluster_pin(const context& c, const records::reader& state,
                                                            const owner_id& owner, const cid& root);
/// Ends when --ack-replicas members have the object.
task<nothing> await_acknowledged(const context& c, const cluster::object_id& id);

} // namespace weir::api

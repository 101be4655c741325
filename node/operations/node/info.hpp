#pragma once
#include "node/operations/core/operation.hpp"

namespace weir::api {

/// The part of GET /node that changes while the node runs, without the uptime. The event stream sends it too.
struct live_node_view : node_figures {
  std::optional<problem> chain_issue;

  /// Sizes that change constantly are rounded down to a MiB.
  static live_node_view of(const services& node);
  void describe(schema::builder& f);
};

/// Makes at most three read-only calls to the chain endpoint and one to the public URL. Spends nothing.
operation doctor_operation();
/// Asks no actor, so it also answers while a service is stuck.
operation service_status_operation();

} // namespace weir::api

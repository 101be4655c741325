#pragma once
// What the routing actors need from the node.
#include "messages/actors/routing.hpp"

#include <functional>

namespace weir::routing {

/// Returns the record with a new signature. Any thread may call it.
using record_signer = std::function<result<ipns_record>(const ipns_record&)>;

struct routing_parts {
  router_actor router;
  record_signer sign;
  bool announces_roots = false; ///< the node has a DHT
  bool announces_names = false; ///< it has a DHT or a delegated router
};

} // namespace weir::routing

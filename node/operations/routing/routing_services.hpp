#pragma once
// The router and the IPNS keys of a node. Every node has them, and any thread may use them.
#include "actors/ipfs/routing/routing_parts.hpp"
#include "adapters/routing/keyring.hpp"
#include "node/operations/core/operation.hpp"

namespace weir::api {

struct routing_services {
  routing::routing_parts parts;
  std::shared_ptr<routing::keyring> keys;
};

/// A list that is short enough to need no pages.
template <class T>
struct routing_list {
  std::vector<T> items;
  void describe(schema::builder& f) { f("items", items); }
};

} // namespace weir::api

#pragma once
// The router and the IPNS keys of a node. Every node has them, and any thread may use them.
#include "actors/ipfs/routing/routing_parts.hpp"
#include "adapters/routing/keyring.hpp"
#include "node/operations/core/operation.hpp"

namespace weir::api {

struct routing_services {
  routing::routing_parts parts;
  std::shared_ptr<routing::keyring> keys;

  template <class Message>
  auto ask(const context& c, Message message) const {
    return c.ask(routing::request_timeout, parts.router, std::move(message));
  }
};

/// Converts an answer of the router into the view that derives from it.
template <class View>
struct as_view {
  View operator()(const auto& answer) const { return {answer}; }
};

} // namespace weir::api

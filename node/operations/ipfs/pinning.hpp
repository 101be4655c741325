#pragma once
#include "actors/ipfs/fetches.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"

namespace weir::api {

/// `weir::new_fetch` for the caller of an operation.
inline result<dag_fetch> new_fetch(const context& c, const cid& root, const std::vector<std::string>& origins) {
  return weir::new_fetch(c.who, c.node->world, *c.node->ipfs, root, origins);
}

} // namespace weir::api

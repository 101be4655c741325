#pragma once
// What a verdict of an operation knows about the chain.
#include "actors/support/chain_view.hpp"
#include "node/operations/core/context.hpp"

namespace weir::api {

/// Today's head says nothing about a past revision. Any thread may call this.
inline chain_evidence evidence_for(const context& c, const std::optional<revision>& at = {}) {
  return at ? chain_evidence{} : evidence_of(c.node->world);
}

} // namespace weir::api

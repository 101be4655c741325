#include "node/api/estuary/shuttles.hpp"

#include "node/operations/ipfs/own_peer.hpp"

namespace weir::api::estuary {

result<std::vector<shuttle>> core_members(const services& node) {
  if (node.options.role == node_role::api)
    return std::vector<shuttle>{};
  WEIR_TRY(const auto self, own_peer::of(node));
  const auto figures = node.figures();
  return std::vector<shuttle>{{"local", node.options.api, self.id, self.listen_addresses(), true, node.clock(),
                               figures.block_bytes + figures.piece_bytes, figures.free_bytes}};
}

} // namespace weir::api::estuary

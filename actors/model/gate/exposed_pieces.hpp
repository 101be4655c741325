#pragma once
// Finds data that the loss of one member would destroy. Contents that move to a new piece are in that state until it is
// copied, and no record says which piece they came from.
#include "actors/model/replicas/replicas.hpp"

namespace weir::cluster {

/// A piece that is no older than `old` and that fewer than two members have, while its contents have neither a deal nor
/// replicas of their blocks. It reads the record of every piece.
result<std::optional<cid>> find_exposed_successor(const cluster_context& cluster, const records::reader& state,
                                                  const piece& old);

} // namespace weir::cluster

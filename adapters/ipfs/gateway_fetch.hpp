#pragma once
// Walks a DAG, and gets its missing blocks from one trustless HTTP gateway
// (https://specs.ipfs.tech/http-gateways/trustless-gateway/). It blocks its caller.
//
// It requests a CAR for the first missing node and takes the blocks that come in depth-first order. What is still
// missing afterwards is requested again, so any order works. Every block is verified, and blocks that the DAG does not
// link to are dropped.
#include "adapters/libp2p/bitswap/bitswap.hpp"

#include <stop_token>

namespace weir::ipfs {

struct gateway_outcome {
  libp2p::fetch_progress progress;
  cid missing;        ///< the block that the gateway did not deliver; empty when the DAG is complete
  std::string reason; ///< for the user
};

/// Uses the request's root, sink, local blocks, limits, scope and progress callback. With an empty `base_url` it only
/// walks the local blocks. An error is one that no other source would avoid: a limit, the sink, or errc::cancelled.
result<gateway_outcome> fetch_from_gateway(const libp2p::fetch_request& request, const std::string& base_url,
                                           const std::stop_token& stop);

} // namespace weir::ipfs

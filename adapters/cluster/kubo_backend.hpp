#pragma once
// A Kubo daemon as the IPFS connector's backend, over its RPC API.
// The pins that it makes are named "weir-cluster", and it removes no others.
#include "adapters/clients/peer.hpp"
#include "messages/actors/ipfs_backend.hpp"
#include "storage/ipld/block_io.hpp"

namespace weir::cluster {

/// A DAG that is in `local` is sent to the daemon, which cannot fetch the node's private blocks.
std::shared_ptr<ipfs_backend> make_kubo_backend(std::string url, clients::credentials who,
                                                std::shared_ptr<block_source> local,
                                                std::chrono::seconds progress_timeout);

} // namespace weir::cluster

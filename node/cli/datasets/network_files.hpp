#pragma once
// Reads a public data set without a node. IPNI names the providers of the index's blocks and of each CAR. Blocks come
// from their trustless gateways, and files by range from their pieces. Everything is verified against the index.

#include "node/cli/datasets/dataset_files.hpp"

namespace weir::cli {

/// `location` is /ipfs/INDEX, /ipns/NAME or a DNSLink domain, followed by a path. Uses the options --ipni, --router,
/// --dns-server, --provider, --chain and --config.
result<opened_dataset> open_network_dataset(context& c, std::string_view location);

} // namespace weir::cli

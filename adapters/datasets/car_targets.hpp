#pragma once
// Sends the CARs of data sets to a folder, and those of an index to an IPFS node.

#include "adapters/clients/peer.hpp"
#include "adapters/datasets/web.hpp"
#include "messages/actors/dataset_backends.hpp"

#include <filesystem>

namespace weir::datasets {

/// The copy has its name only when it is complete and durable.
status copy_car(web& net, const file_prefix& car, const std::filesystem::path& to);

/// Uses Kubo's RPC API at `url`. See `dataset_backends::pin_index`.
status pin_at_ipfs(web& net, const std::string& url, const clients::credentials& who,
                   const std::vector<file_prefix>& cars, const cid& root, const cid& previous);

} // namespace weir::datasets

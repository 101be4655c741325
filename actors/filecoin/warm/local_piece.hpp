#pragma once
// Reads this node's file of a piece for the warm services. The reads stop when the node does.
#include "actors/filecoin/warm/warm_service_base.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"

namespace weir::warm {

/// Builds the request that uploads the piece of `copy` to `url`. Fails with errc::io if the file is not on this node.
result<upload_piece> make_upload_request(const domain& d, const piece_shelf& shelf, const piece& p, const deal& copy,
                                         const std::string& url);

/// Reads the whole file, so it blocks.
result<bool> is_file_intact(const domain& d, const piece_shelf& shelf, const piece& p);

} // namespace weir::warm

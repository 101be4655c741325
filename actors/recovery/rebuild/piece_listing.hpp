#pragma once
// Lists the roots in a piece that the catalog does not describe, from its name list or the headers of its CARs.
#include "actors/recovery/rebuild/remote_pieces.hpp"

namespace weir::recovery {

/// Returns a placement without a content for each root. The list of an encrypted piece is authentic. That of a plain
/// piece is what two providers agree on, or what the only one that answers says.
result<std::vector<placement>> list_piece(remote_pieces& pieces, const remote_piece& p);

/// Whether `read` returns an index of segments that matches the piece CID. An encrypted piece never has one.
bool is_aggregate(const encrypted::range_reader& read, const remote_piece& p);

} // namespace weir::recovery

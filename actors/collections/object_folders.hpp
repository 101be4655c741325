#pragma once
// The UnixFS folders over the objects of a collection.
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/reservation.hpp"
#include "messages/actors/collections.hpp"

namespace weir::collections {

/// Writes the folders of a collection and returns their root, which is what `weir add` makes of the same files.
/// errc::invalid_path and errc::already_exists name a path that UnixFS cannot hold; errc::precondition an offloaded
/// one. Declares the tree in `room`.
result<cid> write_tree(const records::reader& state, const collection_id& id, block_ledger& ledger,
                       const content_id& holder, accounts::reservation& room);

} // namespace weir::collections

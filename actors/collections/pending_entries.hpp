#pragma once
// Reserves a place in a collection for the content of a pin object. The entry linker fills it after the fetch.
#include "actors/ipfs/pins/requests.hpp"

namespace weir::collections {

/// errc::not_found unless the collection is the caller's, and errc::forbidden if an upload-only key would replace a
/// file.
status add_pending_entry(const records::reader& state, const caller& who, const content_id& fetched,
                         const ipfs::pin_object_fields& target, transaction_builder& t);

} // namespace weir::collections

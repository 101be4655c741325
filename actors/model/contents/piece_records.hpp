#pragma once
// The transaction that records a piece, for every component that builds one.
#include "actors/support/committer.hpp"
#include "messages/types/records.hpp"

namespace weir {

/// Creates the record of a built piece, or merges it into the record of the same piece built earlier.
status record_piece(const records::reader& state, const piece& made, transaction_builder& t);
/// Records that the piece's file is here. It writes the record in any case, so that a concurrent eviction conflicts.
status record_local_piece(const records::reader& state, const cid& id, transaction_builder& t);

} // namespace weir

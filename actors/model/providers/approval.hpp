#pragma once
// The operator's approval of a piece that is mostly padding.
#include "actors/support/committer.hpp"

namespace weir {

/// Lets the piece get its deals. Does nothing when it does not wait. errc::not_found for an unknown piece, and
/// errc::precondition for a retired one, whose contents may have moved into a piece that still needs approval.
result<transaction_builder> approve_piece(const records::reader& state, const cid& id);

/// Makes the piece of a replicated CAR wait for approval. A CAR needs none until a replication wants deals for it.
result<transaction_builder> require_approval(const records::reader& state, const cid& id, const content_id& own);

/// errc::needs_approval, with what `copies` deals would cost and how to proceed.
error approval_needed(const piece& p, std::size_t copies, const token_amount& cost);

} // namespace weir

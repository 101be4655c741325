#pragma once
// The copies of a piece, as deals need them.
#include "actors/model/replicas/replicas.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"

namespace weir::cluster {

/// Records that this member has the piece's file. It does nothing for a piece that is replicated already.
status replicate_piece(const cluster_context& cluster, const records::reader& state, const piece& p,
                       transaction_builder& t);

/// Whether --ack-replicas responsive members hold the piece, or all that can. True on a node that is alone.
bool has_acknowledged_copies(const domain& d, const cid& piece_id);
/// Calls `done` when that is so. This member must have the file. Errors as for `await_copies`.
void await_piece_copies(caf::scheduled_actor* self, const domain& d, const cid& piece_id, const commit_done& done);

/// Whether another member that has not failed holds the piece. False on a node that is alone.
result<bool> is_held_elsewhere(const domain& d, const cid& piece_id);

/// Copies the piece to this member, so that a provider can download it here. errc::overloaded if that takes longer than
/// a provider waits for a response. The copy then goes on.
void fetch_piece_to_serve(caf::scheduled_actor* self, const domain& d, const cid& piece_id, const commit_done& done);

/// Deletes a spare file (see `is_spare_piece`) when it has passed the release check.
void release_spare_piece(caf::scheduled_actor* self, const domain& d, const std::shared_ptr<piece_shelf>& shelf,
                         const cid& piece_id);

} // namespace weir::cluster

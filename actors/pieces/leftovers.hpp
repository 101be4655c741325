#pragma once
// A piece whose deals are near their end, and of which hardly anything is
// wanted any more: renewed as it is, it would be paid for in full for years.
//
// And one that would get further deals as a whole because one small content in
// it was promised more copies by now.
//
// in:  the question of the deal maker, before it makes more deals of a piece:
//      has anybody to leave it?
// out: true: they go into a bucket (content.requeued) and are packed anew with
//      others; deals of a piece that nobody else wants end by themselves; false:
//      the piece is worth its deals
// To their owners nothing changes: the old deals, which run for weeks, keep them
// until the new ones are active, and count as long (rollup). Their blocks are
// held here; `local_store` finds what is missing with the old providers.
// Survives a restart: it is asked again.
#include "actors/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"

#include <set>

namespace weir {

/// Who has to leave the piece: all whose promise lives, or nobody. Nobody where one of them has terms of its own, which
/// are renewed by its job, or is in other pieces, too: the deals of those may be new.
result<std::set<content_id>> leftovers_of(const records::reader& state, const cid& piece);

/// These contents, which are in this piece alone, go into a bucket again. The piece keeps what it promised to others;
/// without any of them no deals are made of it any more.
result<transaction_builder> pack_anew(const records::reader& state, const cid& piece, const std::set<content_id>& who);

/// Verifies and references the blocks of packed contents, so that they outlive their piece's file. Returns false, and
/// holds nothing, if one of the contents is not whole here. It blocks.
result<bool> hold_for_repacking(const domain& d, piece_shelf& shelf, const std::set<content_id>& who);
/// Undoes that for the contents that have stayed in their piece.
void cancel_repacking(const domain& d, piece_shelf& shelf, const std::set<content_id>& who);

/// The flag: its deals are to be renewed.
using leaver_actor = caf::typed_actor<caf::replies_to<atom::start, cid, bool>::with<bool>>;

leaver_actor spawn_leaver(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf);

} // namespace weir

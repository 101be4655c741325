#pragma once
// Packs the contents of owners whose budget is spent apart from the other contents of their piece, so that the others
// get their deals and the node pays nothing for the former.
//
// As with repacking, one transaction records the new pieces and moves the placements. A crash before it leaves only
// files without a record. A content that spans several pieces stays in the old piece.
#include "actors/model/pieces/options.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"

#include <set>

namespace weir::budgets {

/// in: a piece and the names of the owners to set apart. out: whether any content has moved.
using piece_splitter_actor = caf::typed_actor<caf::replies_to<atom::start, cid, std::set<std::string>>::with<bool>>;

piece_splitter_actor spawn_piece_splitter(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                                          piece_options options, selection_limits limits);

} // namespace weir::budgets

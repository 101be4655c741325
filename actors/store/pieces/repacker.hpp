#pragma once
// Replaces a piece by others that hold the same contents: when too few providers take its size, and when later
// contents join a piece that waits for approval.
//
// The contents stay in the old piece, whose file serves their blocks, until one transaction records the new pieces and
// moves the contents with `piece_move`. A crash before that commit leaves only a file without a record.
#include "actors/model/pieces/options.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/pieces.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <set>

namespace weir {

class piece_move;

/// The live contents of a piece. Empty when the piece cannot be replaced: it is retired, a provider may still download
/// it, one of its contents has parts in other pieces, or an FFS content shares it.
result<std::vector<content>> movable_contents(const records::reader& state, const piece& p);
/// The same as sets.
result<std::vector<records::content_set>> movable_sets(const records::reader& state, const piece& p);

/// The movable contents of `old` if `built` has every one of them, and otherwise none.
result<std::vector<content>> contents_replaced_by(const records::reader& state, const piece& old,
                                                  const built_pieces& built);

/// Places those of the contents of which `built` has all parts.
status place_built(piece_move& move, std::span<const content> contents, const built_pieces& built);
/// The whole transaction for contents of one piece. The bucket of `old` then lists the new pieces.
result<transaction_builder> move_to_built(const records::reader& state, const piece& old,
                                          std::span<const content> contents, const built_pieces& built);

/// in: a piece and the id of the FFS content that it belongs to, if any. out: true when the piece was replaced, false
/// when no other size would reach more operators.
using repacker_actor = caf::typed_actor<caf::replies_to<atom::start, cid, std::string>::with<bool>>;

repacker_actor spawn_repacker(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                              piece_options options, selection_limits limits);

} // namespace weir

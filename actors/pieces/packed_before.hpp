#pragma once
// Whoever adds his archive again, whole, because a part of it is new, pays for
// the rest no second time, also when he removed it before: what lies in pieces
// that have their deals, or are here and get them, is placed there once more
// instead of being packed anew. Part of the piece builder.
#include "actors/pieces/files/shelf.hpp"
#include "messages/actors/pieces.hpp"

namespace weir {

/// Takes such contents out of `contents`, and puts where they lie, with the records and claims of the pieces, into
/// `out`. Left are those with terms of their own, and those for whom a piece apart is cheaper than more deals of a
/// larger one.
status place_packed(const records::reader& state, piece_shelf& shelf, epoch now, std::vector<content>& contents,
                    built_pieces& out);

/// Both are one answer: a piece that both name comes once, for the most copies.
void join(built_pieces& all, built_pieces more);

} // namespace weir

#pragma once
// The contents of a piece that move as parts (actors/store/pieces/part_mover.hpp). Pure functions of a reader.
#include "actors/model/encryption/archive_context.hpp"
#include "storage/records/reader.hpp"

#include <set>

namespace weir {

/// The live contents that have one of several parts in the piece, and the whole ones whose blocks those reuse. Empty
/// for a plain piece, which has no name list to say where the other parts are.
result<std::set<content_id>> find_split_contents(const records::reader& state, const archive_context* archive,
                                                 const piece& p);

} // namespace weir

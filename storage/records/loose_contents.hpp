#pragma once
// Reads for rules that concern only contents which are never in a group (see `has_groupable_fields`).
#include "storage/records/reader.hpp"

namespace weir::records {

/// Like `keys<piece_contents>`, but may leave out the members of groups.
result<std::vector<piece_contents::key_type>> loose_keys_of_piece(const reader& state, const cid& piece);

} // namespace weir::records

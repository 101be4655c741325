#pragma once
// Reads for rules that concern only contents which are never in a group (see `can_be_grouped`), and for watchers of
// sets.
#include "storage/records/reader.hpp"

namespace weir::records {

/// Like `keys<piece_contents>`, but may leave out the members of groups.
result<std::vector<piece_contents::key_type>> loose_keys_of_piece(const reader& state, const cid& piece);

/// The pieces of the content or group that is the subject of a `content.*` event, including an old place.
result<std::vector<cid>> pieces_of_subject(const reader& state, const std::string& subject);

} // namespace weir::records

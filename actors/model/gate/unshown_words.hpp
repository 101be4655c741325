#pragma once
// The gate's rule that encrypted copies stand in for local data only once the seed words have been shown. It applies
// when data is offloaded. Data that was fetched back for a repair or a renewal leaves again, or it would fill the disk.
#include "actors/support/held_releases.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// errc::precondition, with the remedy, if the content is in a piece whose seed words were never shown. No option
/// forces it.
status check_words_for_offload(const records::reader& state, const content_id& id);

/// Whether the rule keeps the contents of this piece on the node.
result<bool> is_held_for_words(const records::reader& state, const piece& p);

/// Adds the local pieces that providers have and that the rule keeps. It reads every piece.
status add_pieces_held_for_words(const records::reader& state, std::vector<held_release>& items);

} // namespace weir

#pragma once
// Providers that download something else than the piece they were promised.
// Either they are wrong, or the file of the piece here is damaged. Plain logic.
#include "actors/support/committer.hpp"

namespace weir {

/// A provider says that what it downloaded is not the piece.
bool finds_other_bytes(std::string_view provider_words);

/// Takes back the blame of the providers that got other bytes from the damaged file, or could not download it.
result<transaction_builder> forgive_providers(const records::reader& state, const cid& piece, epoch damaged_at,
                                              epoch now);

/// The problem of a deal that failed because its provider could not download this node's damaged file.
problem damaged_file_problem();
/// Whether the deal has that problem, so that its provider may get the piece again at once.
bool was_our_failure(const deal& d);
/// Whether the deal failed during its download, and damage that was found at `damaged_at` explains that.
bool has_failed_by_damage(const deal& d, epoch damaged_at);

} // namespace weir

#pragma once
// Providers that download something else than the piece they were promised.
// Either they are wrong, or the file of the piece here is damaged. Plain logic.
#include "actors/support/committer.hpp"

namespace weir {

/// A provider says that what it downloaded is not the piece.
bool finds_other_bytes(std::string_view provider_words);

/// They were right, the file was damaged: who was last left alone for saying so is not any more.
result<transaction_builder> forgive_providers(const records::reader& state, const cid& piece, epoch now);

/// The problem of a deal that failed because its provider could not download this node's damaged file.
problem damaged_file_problem();
/// Whether the deal has that problem, so that its provider may get the piece again at once.
bool was_our_failure(const deal& d);
/// Whether the deal failed during its download, and damage that was found at `damaged_at` explains that.
bool has_failed_by_damage(const deal& d, epoch damaged_at);
/// Gives such a deal that problem, and takes back the blame of its provider.
result<transaction_builder> excuse_download(const records::reader& state, const deal_uuid& id, epoch now);

} // namespace weir

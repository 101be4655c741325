#pragma once
// Providers that download something else than the piece they were promised.
// Either they are wrong, or the file of the piece here is damaged. Plain logic.
#include "actors/support/committer.hpp"

namespace weir {

/// A provider says that what it downloaded is not the piece.
bool finds_other_bytes(std::string_view provider_words);

/// They were right, the file was damaged: who was last left alone for saying so is not any more.
result<transaction_builder> forgive_providers(const records::reader& state, const cid& piece, epoch now);

} // namespace weir

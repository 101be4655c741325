#pragma once
// A vault's file in the form of a deal, which `grade` grades: see piece_copies.hpp.
#include "actors/model/vaults/vault_records.hpp"

namespace weir {

deal copy_in_vault(const vaults::stored_piece& file, const vaults::vault& holder);

} // namespace weir

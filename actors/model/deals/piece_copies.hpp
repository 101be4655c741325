#pragma once
// Which copies data needs, and which it has. With a network they are those at providers, and vaults are extra. Without
// one, it needs a copy in one vault. The rules that judge copies ask here, and so have no case for vaults; only the
// code that makes or follows deals reads `deals_of_piece`.
#include "storage/records/reader.hpp"

#include <span>
#include <vector>

namespace weir {

/// The service `vaults` records that, from the network that the node's folder has recorded.
result<bool> needs_vault(const records::reader& state);

/// The piece's deals, or else each vault's file of it in the form of a deal, which `grade` grades. That is `active`
/// once the vault's catalog names it, and written off while it is damaged.
result<std::vector<deal>> copies_of_piece(const records::reader& state, const cid& piece_id);

/// Whether a content has this problem because no vault can make it safe, and the node has no other holders.
inline bool is_unprotected_cause(const problem& p) {
  return p.code == errc::no_vault;
}

} // namespace weir

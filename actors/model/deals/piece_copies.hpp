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

/// How many of these copies data needs whose terms want that many.
std::uint32_t needed_copies(std::span<const deal> copies, std::uint32_t wanted);

/// How many confirmed copies must stay when the node deletes its own. `members` are the contents that `c` stands for.
/// One vault is enough only for the files of backups, which have their sources.
result<std::uint32_t> copies_before_offload(const records::reader& state, const content& c,
                                            std::span<const content_id> members);

/// Why no vault makes a content safe, although the node has no other holders. `in` is one of its pieces.
result<problem> find_unprotected_cause(const records::reader& state, const piece& in, bool is_on_same_disk);
bool is_unprotected_cause(const problem& p);

} // namespace weir

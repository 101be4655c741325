#pragma once
// Writes one piece to a vault: from its local file, or else streamed from another vault or a provider.
#include "actors/model/vaults/vault_records.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/piece_reader/provider_link.hpp"
#include "storage/vault/vault_store.hpp"

#include <functional>

namespace weir::vaults {

struct piece_copy {
  const domain& env;
  const piece_shelf& shelf;
  const provider_link& link;
  vault_store& store;
  const vault& to;
  std::function<status()> check;   ///< is called for each slice, and its error ends the copy
  std::function<status()> confirm; ///< is called before the file gets its name
};

struct copy_outcome {
  std::uint64_t size = 0, checksum = 0;
  std::string unavailable{}; ///< why no source has given the piece intact; empty after a success
  std::string refusal{};     ///< of the bucket to return the file that it has taken
};

/// Blocks, and reads the file back. An error is the vault's, or that of `check`. It takes no claim, so it never delays
/// an offload.
result<copy_outcome> copy_piece(const piece_copy& job, const piece& p);

} // namespace weir::vaults

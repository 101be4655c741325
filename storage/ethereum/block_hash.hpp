#pragma once
#include "storage/filecoin/cbor.hpp"
#include "storage/filecoin/chain_hash.hpp"

#include <span>

namespace weir::ethereum {

/// The hash by which the Ethereum API of a Filecoin node names the tipset with these blocks.
inline bytes block_hash(std::span<const cid> blocks) {
  bytes key;
  for (const auto& block : blocks)
    key.insert(key.end(), block.data().begin(), block.data().end());
  filecoin::cbor_writer out;
  out.byte_string(key);
  return to_bytes(filecoin::blake2b_256(out.take()));
}

} // namespace weir::ethereum

#include "storage/ethereum/keccak.hpp"

#include "storage/hash/keccak.hpp"

namespace weir::ethereum {

uint256 keccak_256(bytes_view data) {
  uint256 digest;
  digest.data = keccak_digest(data);
  return digest;
}

} // namespace weir::ethereum

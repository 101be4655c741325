#include "storage/ethereum/keccak.hpp"

#include <nettle/sha3.h>

namespace weir::ethereum {

// Nettle has the permutation, but only SHA-3's padding. The lanes are little-endian.
uint256 keccak_256(bytes_view data) {
  sha3_state state{};
  const auto absorb = [&state](std::size_t at, std::uint64_t byte) { state.a[at / 8] ^= byte << (at % 8 * 8); };
  std::size_t filled = 0;
  for (const auto byte : data) {
    absorb(filled, byte);
    if (++filled == SHA3_256_BLOCK_SIZE) {
      sha3_permute(&state);
      filled = 0;
    }
  }
  absorb(filled, 0x01);
  absorb(SHA3_256_BLOCK_SIZE - 1, 0x80);
  sha3_permute(&state);
  uint256 digest;
  for (std::size_t i = 0; i < digest.data.size(); ++i)
    digest.data[i] = static_cast<std::uint8_t>(state.a[i / 8] >> (i % 8 * 8));
  return digest;
}

} // namespace weir::ethereum

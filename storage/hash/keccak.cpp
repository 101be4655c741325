#include "storage/hash/keccak.hpp"

#include <nettle/sha3.h>

namespace weir {

// Nettle has the permutation, but only SHA-3's padding. The lanes are little-endian.
std::array<std::uint8_t, 32> keccak_digest(bytes_view data) {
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
  std::array<std::uint8_t, 32> digest{};
  for (std::size_t i = 0; i < digest.size(); ++i)
    digest[i] = static_cast<std::uint8_t>(state.a[i / 8] >> (i % 8 * 8));
  return digest;
}

} // namespace weir

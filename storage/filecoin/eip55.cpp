#include "storage/filecoin/eip55.hpp"

#include "messages/types/text.hpp"

#include <algorithm>
#include <cstdint>

#include <nettle/sha3.h>

namespace weir::filecoin {

namespace {

constexpr std::size_t ethereum_digits = 40;

/// Keccak-256 of a text shorter than one block; the digest is the first four lanes, little-endian. It differs from
/// SHA3-256 only in the padding, which neither OpenSSL 3.0 nor Nettle offers.
sha3_state short_keccak_256(std::string_view text) {
  sha3_state state{};
  auto absorb = [&](std::size_t at, std::uint64_t byte) { state.a[at / 8] ^= byte << (at % 8 * 8); };
  for (std::size_t i = 0; i < text.size(); ++i)
    absorb(i, static_cast<unsigned char>(text[i]));
  absorb(text.size(), 0x01);
  absorb(SHA3_256_BLOCK_SIZE - 1, 0x80);
  sha3_permute(&state);
  return state;
}

} // namespace

bool passes_eip55(std::string_view digits) {
  if (digits.size() != ethereum_digits)
    return false;
  auto is_upper = [](char c) { return c >= 'A' && c <= 'F'; };
  auto is_lower = [](char c) { return c >= 'a' && c <= 'f'; };
  if (std::ranges::none_of(digits, is_upper) || std::ranges::none_of(digits, is_lower))
    return true;
  const auto hash = short_keccak_256(ascii_lower(digits));
  for (std::size_t i = 0; i < digits.size(); ++i) {
    const auto byte = hash.a[i / 16] >> (i / 2 % 8 * 8);
    const bool wants_upper = (byte & (i % 2 == 0 ? 0x80U : 0x08U)) != 0; // the top bit of nibble i
    if (wants_upper ? is_lower(digits[i]) : is_upper(digits[i]))
      return false;
  }
  return true;
}

} // namespace weir::filecoin

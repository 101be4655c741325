#include "storage/filecoin/eip55.hpp"

#include "messages/types/text.hpp"
#include "storage/hash/keccak.hpp"

#include <algorithm>
#include <cstdint>

namespace weir::filecoin {

namespace {

constexpr std::size_t ethereum_digits = 40;

} // namespace

bool passes_eip55(std::string_view digits) {
  if (digits.size() != ethereum_digits)
    return false;
  auto is_upper = [](char c) { return c >= 'A' && c <= 'F'; };
  auto is_lower = [](char c) { return c >= 'a' && c <= 'f'; };
  if (std::ranges::none_of(digits, is_upper) || std::ranges::none_of(digits, is_lower))
    return true;
  const auto hash = keccak_digest(as_bytes(ascii_lower(digits)));
  for (std::size_t i = 0; i < digits.size(); ++i) {
    const bool wants_upper = (hash.at(i / 2) & (i % 2 == 0 ? 0x80U : 0x08U)) != 0; // the top bit of nibble i
    if (wants_upper ? is_lower(digits[i]) : is_upper(digits[i]))
      return false;
  }
  return true;
}

} // namespace weir::filecoin

#pragma once
// Keccak-256. It differs from SHA3-256 in the padding.
#include "messages/types/bytes.hpp"

#include <array>

namespace weir {

std::array<std::uint8_t, 32> keccak_digest(bytes_view data);

} // namespace weir

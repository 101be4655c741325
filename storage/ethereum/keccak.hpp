#pragma once
// Keccak-256, Ethereum's hash. It differs from SHA3-256 in the padding.
#include "messages/types/ethereum.hpp"

namespace weir::ethereum {

uint256 keccak_256(bytes_view data);

} // namespace weir::ethereum

#pragma once
// The checksum in the letter case of an Ethereum address: https://eips.ethereum.org/EIPS/eip-55
#include <string_view>

namespace weir::filecoin {

/// Takes the 40 hexadecimal digits without `0x`. An address in one case only has no checksum and passes.
bool passes_eip55(std::string_view digits);

} // namespace weir::filecoin

#pragma once
// The one place where the node looks at the wall clock.
#include "messages/types/ids.hpp"

#include <functional>

namespace weir {

unix_ms wall_clock();
/// The wall clock plus the seconds in the variable WEIR_DEVNET_CLOCK_OFFSET, for trying rules that take months.
/// Tests make it wrong with WEIR_DEVNET_CLOCK_ERROR, a signed duration that does not move the chain's heads.
std::function<unix_ms()> devnet_clock();
/// The value of WEIR_DEVNET_CLOCK_OFFSET, which also moves the chain's heads.
std::int64_t devnet_clock_offset_ms();

/// The epoch of the wall clock, for a node without a chain: counted from the
/// genesis of Filecoin's main network.
inline constexpr std::int64_t mainnet_genesis = 1598306400; ///< seconds since 1970
epoch wall_epoch();

} // namespace weir

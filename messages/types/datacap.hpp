#pragma once
// The end of verified deals (FIP-0118).
#include "messages/types/result.hpp"

namespace weir {

inline constexpr std::uint32_t version_without_datacap = 29; ///< the first such network version

inline error no_datacap() {
  return fail(
      errc::unsupported,
      "Verified deals are not possible: DataCap ended with network version 29. Set `cold.verifiedDeal` to false.");
}

} // namespace weir

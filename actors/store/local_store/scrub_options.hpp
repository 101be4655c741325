#pragma once
#include <cstdint>

namespace weir {

/// For a single node. A cluster's members have theirs in `cluster_settings`.
struct scrub_options {
  std::uint64_t interval_s = 0;       ///< from the end of one scrub to the next; 0: no scrubs
  std::uint64_t bytes_per_second = 0; ///< 0: no limit
};

} // namespace weir

#pragma once
#include "actors/support/service/service.hpp"

namespace weir::warm {

/// Ends when the pieces of these deals' sets have been read from the chain. After a start, and above all after a
/// restore, the records may count a warm copy that the chain no longer has.
task<nothing> await_current_sets(const service& caller, std::vector<deal> deals);

} // namespace weir::warm

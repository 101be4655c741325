#pragma once
// Orders retrieval checks and the failures of providers, which epochs cannot do. A provider counts its failures, and a
// check stores the sum over the holders of its piece at its start. Revisions would not do, as a recovery renumbers
// them.
#include "storage/records/reader.hpp"

#include <span>

namespace weir {

/// Counts a failed read or check of the copy, if it and its provider were sound until then. A copy that keeps failing
/// counts once, and so does an outage of a provider with many copies. A sealed-only deal never counts.
void count_holder_failure(provider& holder, const deal& copy);

/// The sum for a piece. `deals` must be all its deals, also those that have ended, so that the sum never falls.
result<std::uint64_t> failures_of_holders(const records::reader& state, std::span<const deal> deals);

} // namespace weir

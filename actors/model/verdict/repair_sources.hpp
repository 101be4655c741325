#pragma once
// The part of the repair rule that says when bytes must first come to the node: from their owner, or from a provider.
#include "actors/model/deals/repair_rule.hpp"

namespace weir::repair {

/// Whether the content can get its copies only if it is stored again.
result<bool> needs_source(const records::reader& state, const content& c);

/// False only if none of the owner's contents needs its source. Examines at most `max_sets` sets.
result<bool> may_need_sources(const records::reader& state, const owner_id& owner, std::uint64_t max_sets);

/// Whether the piece needs an intact local file, as its last readable copies end: unpaid, or after a renewal whose
/// copies fail. `deals` are all its deals.
result<bool> needs_fetching_back(const records::reader& state, const piece& p, std::span<const deal> deals, epoch now);

} // namespace weir::repair

#pragma once
// Tells the pieces that will get their deals without a command from those that will not. The disk's survey and the
// queue of fetches share this rule.
#include "messages/types/records.hpp"
#include "storage/records/reader.hpp"

#include <map>
#include <span>

namespace weir {

/// Whether the piece's problem needs a person, or no provider has taken it for days.
bool has_blocking_problem(const piece& p, epoch now);

/// Whether the piece's copies end unpaid, or it lacks deals that it cannot get. `deals` are all its deals.
result<bool> is_upkeep_blocked(const records::reader& state, const piece& p, std::span<const deal> deals,
                               bool lacks_deals, epoch now);

/// The room that each offloaded piece will need for its repairs and renewals, unless those are blocked. The search
/// ends when the sum exceeds `max_total`. It blocks.
result<std::map<cid, std::uint64_t>> read_payable_fetches(const records::reader& state, std::uint64_t max_total,
                                                          epoch now);

} // namespace weir

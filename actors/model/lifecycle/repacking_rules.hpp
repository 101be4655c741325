#pragma once
// When the repacking of a market piece saves money, and how long the old piece waits for its replacement before it is
// renewed. Pure functions of a reader. Warm pieces have their own prices: see actors/filecoin/warm/repacking.hpp.
#include "actors/model/deals/plan.hpp"
#include "actors/model/pieces/piece_sizes.hpp"

#include <set>

namespace weir {

/// All contents of a sparse piece, if the copies of their new pieces cost less than its own; otherwise none. Also none
/// if one of them has terms of its own, which its job renews, or is in other pieces too, whose deals may be new.
result<std::set<content_id>> cheaper_to_repack(const records::reader& state, const piece& p, const piece_sizer& sizer);

/// Whether a replacement can have its copies before the piece would be renewed in any case. `due` are the deals that
/// are near their end.
bool has_time_to_repack(std::span<const deal> due, const deal_policy& policy, epoch now);

/// The policy for the piece's next deals. A piece that all its contents have left is renewed later than others, so that
/// it is paid for again only if its replacement is late.
result<deal_policy> renewal_policy_of(const records::reader& state, const cid& piece_id, deal_policy policy);

} // namespace weir

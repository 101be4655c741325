#pragma once
// From the states of deals to the station of a piece and of its contents:
// the one place where it is decided (docs/decisions 0007). Pure functions.
#include "actors/model/grade/copy_grade.hpp"
#include "messages/types/event.hpp"
#include "messages/types/records.hpp"

#include <algorithm>
#include <span>
#include <vector>

namespace weir {

/// A failed read raises no alarm before the check that follows it. The end of a deal is the risk of its renewal. A
/// termination raises none before it is final, and a vault may be in a drawer.
inline constexpr doubt tolerated_by_verdict =
    doubt::no_recent_check | doubt::failed_range | doubt::expired | doubt::missing | doubt::away;

/// Distinct providers of a piece whose best deal has come at least this far. A deal that is written off is left out.
struct deal_tally {
  std::uint32_t good = 0; ///< intended and better: may still count
  std::uint32_t proposed = 0;
  std::uint32_t published = 0;
  std::uint32_t activated = 0;
  std::uint32_t active = 0;
  std::uint32_t sound = 0;               ///< active, with no doubt but those that a verdict tolerates
  std::uint32_t written_off_deals = 0;   ///< active deals that no longer count; they may still hold the bytes
  std::uint32_t max_needed = UINT32_MAX; ///< of such copies: see `needed_copies`

  std::uint32_t needed(std::uint32_t wanted) const { return std::min(wanted, max_needed); }
};

deal_tally tally(std::span<const deal> deals);

/// The station of a content all of whose parts have these tallies. What was
/// active and no longer is, is degraded.
content_state station(content_state now, std::uint32_t copies, std::span<const deal_tally> parts);

piece_state station(piece_state now, std::uint32_t copies, const deal_tally& deals);

/// Copies that its contents still promise, not counting those with terms of their own.
std::uint32_t promised_copies(std::span<const content> contents);
/// Whether any content still needs the piece.
bool is_needed(std::span<const content> contents);
/// The station of a piece that only contents with terms of their own need.
piece_state station(piece_state now, std::span<const content> contents);

/// Notes in `life` when the state was reached for the first time, and sets it.
void reach(content& c, content_state s, epoch at, unix_ms time);
void reach(deal& d, deal_state s, epoch at, unix_ms time);

/// The event that says that a content or deal reached the state.
event_kind event_of(content_state s);
event_kind event_of(deal_state s);

} // namespace weir

#pragma once
// Whether the disk and the link suffice for repairs and renewals, and how early renewals must start. A piece that is
// not local is fetched for its new deals, and holds its room until one of them is checked.
#include "messages/types/records.hpp"

#include <optional>

namespace weir {

/// What the next repair or renewal of one piece needs.
struct upkeep_demand {
  std::uint64_t room = 0;     ///< on the disk; 0 for a piece that stays local
  std::uint64_t transfer = 0; ///< bytes over the link
  epoch end = no_epoch;       ///< of its last deal; no_epoch if it is never renewed
};

struct upkeep_capacity {
  std::uint64_t room = 0;   ///< free, or held by work that returns it
  std::uint64_t rate = 0;   ///< bytes a second; 0 until it is measured
  epoch_delta turnover = 0; ///< how long a fetched piece holds its room
  epoch_delta max_lead = 0;
  std::uint64_t reserve = 0; ///< see `upkeep_forecast::reserve`
};

struct upkeep_forecast {
  epoch_delta lead = 0;      ///< renewals must start this long before the deals end
  std::uint64_t largest = 0; ///< the room of the largest piece that would be fetched
  std::size_t pieces = 0;    ///< that would be fetched
  std::uint64_t reserve = 0; ///< the room that new data leaves free for them
  weir::problem problem{};   ///< a piece does not fit, or the renewals cannot finish in time
};

/// The disk space that fetching the piece takes.
std::uint64_t room_to_fetch(const piece& p);

/// Adds a margin for the growth of the records while the piece waits for its turn.
std::uint64_t with_fetch_margin(std::uint64_t size);
/// The part of `room` that fetched pieces may take at once: half, but at least the reserve.
std::uint64_t upkeep_share(std::uint64_t room, std::uint64_t reserve);

/// Returns only `largest`, `pieces` and `reserve`. Here `capacity.room` includes all of the node's local data.
///
/// The reserve holds the largest piece. Within half of the room it holds a second one, and as many as the renewals need
/// at once to finish in time. An upload with its packing then fits wherever it would without the reserve. With no_epoch
/// the renewals' times do not count.
upkeep_forecast reserve_for_upkeep(std::vector<upkeep_demand> demands, upkeep_capacity capacity, epoch now);

/// The lead is at least `previous_lead` while the deals of a piece end within that time, so that a renewal which has
/// begun stays wanted.
upkeep_forecast forecast_upkeep(std::vector<upkeep_demand> demands, const upkeep_capacity& capacity, epoch now,
                                epoch_delta previous_lead = 0);

} // namespace weir

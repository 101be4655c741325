#pragma once
// Repacking of mostly dead warm pieces. Their live contents go into a bucket again, and keep their old placements, and
// with them the old copies, until the release gate accepts the new piece. The functions read all contents of a piece.
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/types/warm.hpp"

#include <set>

namespace weir {
class piece_shelf;
class service;
} // namespace weir

namespace weir::service_ids {
inline constexpr service_id warm_repacking{"warm_repacking", actor_placement::leader_only};
}

namespace weir::warm {

/// A removed content counts as live for this long, so that a piece is not repacked in the middle of being emptied.
inline constexpr epoch_delta repacking_delay = epochs_per_day;
/// The most contents that one transaction moves.
inline constexpr std::size_t contents_per_move = 4096;

struct repacking_plan {
  std::set<content_id> contents{}; ///< to move next; empty if the piece stays
  bool has_offloaded = false;
  bool is_under_way = false;    ///< other contents have left the piece already
  bool may_change_soon = false; ///< contents were just removed, or lack copies
};

/// A piece is repacked if over half of it is dead, and a year of the saved rent pays the fees.
result<repacking_plan> plan_repacking(const domain& env, const records::reader& state, const cid& piece_id);

/// Starts the repacking. The service `move_completion` finishes it.
std::shared_ptr<service> make_repacking_service(std::shared_ptr<piece_shelf> shelf);

/// Whether groups of contents fill half of the piece. Unlike `plan_repacking`, it counts equal contents several times.
result<bool> seems_mostly_live(const records::reader& state, const piece& p);

} // namespace weir::warm

#pragma once
// Repacking of mostly dead warm pieces. Their live contents go into a bucket again, and keep their old placements, and
// with them the old copies, until the release gate accepts the new piece.
#include "actors/model/pieces/options.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/fetch.hpp"

#include <chrono>
#include <memory>

namespace weir {
class piece_shelf;
class service;
} // namespace weir

namespace weir::service_ids {
inline constexpr service_id warm_repacking{"warm_repacking", actor_placement::leader_only};
}

namespace weir::warm {

struct repacking_outlook {
  std::uint64_t pieces = 0, dead = 0; ///< the bytes that they no longer need
};

/// Begins to repack every piece with dead bytes now, if the node keeps its data in vaults alone.
struct repack_for_room {
  static constexpr auto service = service_ids::warm_repacking;
  static constexpr std::chrono::hours timeout{48};
  using response = repacking_outlook;
  bool is_dry_run = false;
};

/// Starts the repacking. The service `move_completion` finishes it.
std::shared_ptr<service> make_repacking_service(std::shared_ptr<piece_shelf> shelf, fetcher_actor fetcher,
                                                piece_options options);

} // namespace weir::warm

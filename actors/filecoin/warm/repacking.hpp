#pragma once
// Repacking of mostly dead warm pieces. Their live contents go into a bucket again, and keep their old placements, and
// with them the old copies, until the release gate accepts the new piece.
#include "actors/model/pieces/options.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/fetch.hpp"

#include <memory>

namespace weir {
class piece_shelf;
class service;
} // namespace weir

namespace weir::service_ids {
inline constexpr service_id warm_repacking{"warm_repacking", actor_placement::leader_only};
}

namespace weir::warm {

/// Starts the repacking. The service `move_completion` finishes it. `fetcher` is null without a network.
std::shared_ptr<service> make_repacking_service(std::shared_ptr<piece_shelf> shelf, fetcher_actor fetcher,
                                                piece_options options);

} // namespace weir::warm

#pragma once
// Deletes the local bytes that the records no longer need. Each deletion of a copy takes a permit of the release gate.
//
// - It releases the blocks of contents that are packed, offloaded or removed (block_release.hpp), and compacts the
//   block store's own packs.
// - It makes piece files packs of the block store, and deletes those that nothing needs (piece_eviction.hpp).
// - It records missing piece files, and asks the restorer for the blocks that were lost with them.
// - It offloads borrowed contents again (actors/model/pieces/borrowed.hpp).
//
// A start examines every set and every piece. What the gate holds back is tried again after a retrieval check, and
// every hour.
#include "actors/holdings/pieces/shelf.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/support/handles.hpp"
#include "actors/support/service/service.hpp"

namespace weir {

namespace service_ids {
inline constexpr service_id evictor{"evictor"};
}

/// `restorer` is null in a node without a network.
std::shared_ptr<service> make_evictor(std::shared_ptr<piece_shelf> shelf, restorer_actor restorer, deal_policy policy);

/// Asks for a pass over the piece, or without one for a compaction. Any thread may call it.
void wake_evictor(const caf::weak_actor_ptr& evictor, const cid& piece = {});

} // namespace weir

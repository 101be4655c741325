#pragma once
// Takes the bytes away that the records say are not needed here any more:
// loose copies of what a piece serves, and pieces that nobody needs here.
//
// in:  piece.built, piece.placed, piece.restored, piece.retired, content.offloaded, content.removed, content.failed,
//      content.requeued, content.active, deals that begin or end, ends of jobs (log watch)
// out: piece files become packs of the block store; loose blocks that no
//      content holds are dropped; piece files that no local content and no
//      deal needs, running or still to be made, are deleted, and so are sparse
//      ones (sparse_pieces.hpp): piece.offloaded;
//      the store's own packs are made smaller when somebody has let go of
//      blocks (`flush`); store.damaged for pieces whose file is not here,
//      or cut off, against what their record says; contents that are not
//      packed yet, and may have lost blocks with one, go to the restorer
// Each deletion needs a permit of the release gate.
// Survives a restart: the records say what is not local; what is still there
// is dropped at the start, and every file is looked for.
#include "actors/deals/records/plan.hpp"
#include "actors/pieces/files/shelf.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"
#include "actors/support/subscription.hpp"
#include "actors/support/types.hpp"

namespace weir {

/// `restorer` is null in a node without a network.
dropper_actor spawn_dropper(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                            restorer_actor restorer, deal_policy policy = {});

} // namespace weir

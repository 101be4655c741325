#pragma once
// Packs contents into piece files: CAR and commP in one pass.
//
// in:  the contents of a bucket (bucket_processor); the inner nodes of their previous versions (fetcher, may be null)
// out: piece files named by their CID, the local index of their blocks, and
//      the records that the asker commits
// Survives a restart: files and index. A file without a record is written
// again by the next try, with the same bytes and name; where that makes another
// piece of them, the dropper takes it away. Until the asker has committed the
// answer's claims keep the files, also from a drop of the same piece that was
// needed no longer. An encrypted piece has a new CID on every try.
#include "actors/model/pieces/plan.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/store/holdings/pieces/rehashed_blocks.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/fetch.hpp"
#include "messages/actors/pieces.hpp"

namespace weir {

piece_builder_actor spawn_piece_builder(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                                        const fetcher_actor& fetcher, piece_options options, selection_limits limits);

} // namespace weir

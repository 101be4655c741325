#pragma once
// Hashes, writes and releases unpinned blocks (unpinned.hpp) for the API, whose thread must not block.
// On every node it also deletes the unpinned blocks and aborts the open uploads of an owner who is being deleted.
//
// in:  steps, which run one after another in the order of their arrival; changes of users and FFS instances
// out: the outcome of each step
// Survives a restart: nothing of its own. The ledger has the blocks that were committed.
#include "actors/store/holdings/ledger.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/block_writes.hpp"

namespace weir {

block_importer_actor spawn_block_importer(caf::actor_system& system, const domain& d,
                                          const std::shared_ptr<block_ledger>& ledger);

} // namespace weir

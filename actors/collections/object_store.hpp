#pragma once
// Writes the bytes of collection entries. Each object becomes a content, in the same transaction as its entry.
// Small objects that arrive together, or during a commit, share one sync of the block store and one transaction. A
// larger one gets a writer with a thread of its own (object_writer.hpp).
//
// in:  small objects, requests for a writer
// out: finished objects, which the collections service commits
// Survives a restart: nothing. The content actor releases the blocks of objects that were not committed.
#include "actors/support/domain.hpp"
#include "messages/actors/collections.hpp"

namespace weir {

class block_ledger;
namespace collections {
class multipart_store;
}

object_store_actor spawn_object_store(caf::actor_system& system, const domain& d,
                                      const std::shared_ptr<block_ledger>& ledger,
                                      const std::shared_ptr<collections::multipart_store>& multiparts);

} // namespace weir

#pragma once
// The writer of one large object, one part, or one collection's folders. It ends when that is done or aborted, and
// then releases the blocks that no record has taken over.
#include "actors/collections/multipart_store.hpp"
#include "actors/content/upload.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/collections.hpp"

namespace weir::collections {

/// What the object store shares with its writers.
struct object_services {
  domain d;
  std::shared_ptr<block_ledger> ledger;
  std::shared_ptr<multipart_store> multiparts;

  /// Commits the content `id`, whose blocks are durable, together with its entry. Then it calls `done`. The ledger
  /// must list `id` as an unfinished upload.
  void commit(caf::scheduled_actor* self, const content_id& id, const uploaded& dag, const new_object& object,
              const std::function<void(const result<collection_entry>&)>& done) const;
  /// Releases the blocks of an unfinished upload.
  void release(const content_id& id) const;
};

object_writer_actor spawn_object_writer(caf::actor_system& system, const object_services& services,
                                        const owner_id& owner);

template <class T>
void deliver(caf::typed_response_promise<T> answer, const result<T>& outcome) {
  if (outcome)
    answer.deliver(*outcome);
  else
    answer.deliver(to_caf(outcome.error()));
}

} // namespace weir::collections

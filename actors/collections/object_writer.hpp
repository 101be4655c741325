#pragma once
// The writer of one large object, one part, or one collection's folders. It ends when that is done or aborted, and
// then releases the blocks that no record has taken over.
#include "actors/collections/multipart_store.hpp"
#include "actors/collections/objects.hpp"
#include "actors/store/content/upload.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/collections.hpp"

namespace weir::collections {

/// What the object store shares with its writers.
struct object_services {
  domain d;
  std::shared_ptr<block_ledger> ledger;
  std::shared_ptr<multipart_store> multiparts;

  /// Makes the record of the content `id`, whose blocks are durable.
  finished_object finish(const content_id& id, const uploaded& dag, new_object object) const;
  /// Commits the contents with their entries, and releases the blocks of those that are refused. The ledger must list
  /// them as unfinished uploads. The task has an outcome for each, and no error of its own.
  task<object_outcomes> commit(caf::scheduled_actor* self, std::vector<finished_object> objects) const;
  /// Waits until enough members of a cluster have the committed objects, or replaces their outcomes by errors.
  void await_replicas(caf::scheduled_actor* self, object_outcomes outcomes,
                      const std::function<void(object_outcomes)>& done) const;
  /// Releases the blocks of an unfinished upload.
  void release(const content_id& id) const;
};

object_writer_actor spawn_object_writer(caf::actor_system& system, const object_services& services,
                                        const open_object& request);

template <class T>
void deliver(caf::typed_response_promise<T> answer, const result<T>& outcome) {
  if (outcome)
    answer.deliver(*outcome);
  else
    answer.deliver(to_caf(outcome.error()));
}

} // namespace weir::collections

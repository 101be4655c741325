#include "actors/cluster/data/dag_copy.hpp"
#include "actors/cluster/data/data_replicas.hpp"
#include "actors/cluster/data/holders.hpp"
#include "actors/cluster/replication/release_check.hpp"
#include "actors/support/prepare.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir::cluster {

namespace {

result<replica_size> fetch_content(const domain& d, block_ledger& ledger, const fetch_replica& request) {
  temporary_blocks blocks{d, ledger};
  WEIR_CHECK(blocks.copy(request.object.root, request.sources, request.stop, request.progress));
  WEIR_CHECK(blocks.give_to(content_id{name_of(request.object.id)}));
  return replica_size{request.object.size};
}

status check_content(block_ledger& ledger, const check_replica& request) {
  const auto& object = request.object;
  const content_id id{name_of(object.id)};
  WEIR_TRY(const auto missing, ledger.lacking(id));
  if (!missing.empty() || (!ledger.holds_anything(id) && object.root.hash_code() != hash_code::identity))
    return fail(errc::not_found, "Blocks of the content are missing on this member.", id.value);
  return request.on_read ? verify_dag(ledger.blocks(), object.root, true, request.on_read) : status{};
}

status release_content(const domain& d, block_ledger& ledger, const object_id& object) {
  const auto state = d.look();
  const content_id id{name_of(object)};
  WEIR_TRY(const auto c, state->find<content>(id));
  if (c && !is_replicated(*state, object)) { // it may have left its piece since, and these blocks are its only copy
    WEIR_TRY(const bool needed, needs_block_replicas(*d.cluster, *state, c->value));
    if (needed)
      return {};
  }
  WEIR_CHECK(ledger.release(id));
  return {};
}

/// Serves one request on a thread of its own.
replica_holder_actor::behavior_type content_worker(replica_holder_actor::pointer self, const domain& d,
                                                   const std::shared_ptr<block_ledger>& ledger) {
  auto finish = [self](auto answer) {
    self->quit();
    return reply(std::move(answer));
  };
  return {
      [finish, d, ledger](const fetch_replica& request) { return finish(fetch_content(d, *ledger, request)); },
      [finish, d, ledger](const release_replica& request) { return finish(release_content(d, *ledger, request.id)); },
      [finish, ledger](const check_replica& request) { return finish(check_content(*ledger, request)); },
  };
}

replica_holder_actor::behavior_type content_holder(replica_holder_actor::pointer self, const domain& d,
                                                   const std::shared_ptr<block_ledger>& ledger) {
  prepare(self);
  auto worker = [self, d, ledger] { return self->spawn<caf::detached>(content_worker, d, ledger); };
  return {
      [self, worker](const fetch_replica& request) { return self->delegate(worker(), request); },
      [self, worker](const release_replica& request) { return self->delegate(worker(), request); },
      [self, worker](const check_replica& request) { return self->delegate(worker(), request); },
  };
}

} // namespace

replica_holder_actor spawn_content_holder(caf::actor_system& system, const domain& d,
                                          const std::shared_ptr<block_ledger>& ledger) {
  return system.spawn(content_holder, d, ledger);
}

} // namespace weir::cluster

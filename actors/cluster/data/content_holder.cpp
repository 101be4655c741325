#include "actors/cluster/copies/dag_copy.hpp"
#include "actors/cluster/copies/release_check.hpp"
#include "actors/cluster/data/holders.hpp"
#include "actors/cluster/objects/data_replicas.hpp"
#include "actors/cluster/replication/respond.hpp"
#include "actors/content/release_gate.hpp"
#include "actors/support/prepare.hpp"
#include "storage/support/crash_point.hpp"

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
  const content_id id{name_of(object)};
  WEIR_TRY(const auto decision, release_gate(d, *d.look()).member_blocks(id));
  if (!decision.permit)
    return {};
  WEIR_CHECK(ledger.release_copy(*decision.permit, id));
  crash_point("cluster.blocks_released"); // the member's registrar may have been quicker
  return {};
}

replica_holder_actor::behavior_type content_holder(replica_holder_actor::pointer self, const domain& d,
                                                   const std::shared_ptr<block_ledger>& ledger) {
  prepare(self);
  auto run = [self, pool = d.pool](auto work) { return respond_from_pool(self, *pool, pool_lane::transfer, work); };
  return {
      [run, d, ledger](const fetch_replica& q) { return run([d, ledger, q] { return fetch_content(d, *ledger, q); }); },
      [run, d, ledger](const release_replica& q) {
        return run([d, ledger, q] { return release_content(d, *ledger, q.id); });
      },
      [run, ledger](const check_replica& q) { return run([ledger, q] { return check_content(*ledger, q); }); },
  };
}

} // namespace

replica_holder_actor spawn_content_holder(caf::actor_system& system, const domain& d,
                                          const std::shared_ptr<block_ledger>& ledger) {
  return system.spawn(content_holder, d, ledger);
}

} // namespace weir::cluster

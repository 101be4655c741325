#include "actors/cluster/data/block_copies.hpp"
#include "actors/cluster/data/holders.hpp"
#include "actors/cluster/replication/respond.hpp"
#include "actors/support/prepare.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir::cluster {

namespace {

replica_holder_actor::behavior_type content_holder(replica_holder_actor::pointer self, const domain& d,
                                                   const std::shared_ptr<block_ledger>& ledger) {
  prepare(self);
  auto run = [self, pool = d.pool](auto work) { return respond_from_pool(self, *pool, pool_lane::transfer, work); };
  return {
      [run, d, ledger](const fetch_replica& q) {
        return run([d, ledger, q] { return fetch_block_copy(d, *ledger, q); });
      },
      [run, d, ledger](const release_replica& q) {
        return run([d, ledger, q] { return release_block_copy(d, *ledger, q.id); });
      },
      [run, d, ledger](const check_replica& q) {
        return run([d, ledger, q] { return check_block_copy(d, *ledger, q); });
      },
  };
}

} // namespace

replica_holder_actor spawn_content_holder(caf::actor_system& system, const domain& d,
                                          const std::shared_ptr<block_ledger>& ledger) {
  return system.spawn(content_holder, d, ledger);
}

} // namespace weir::cluster

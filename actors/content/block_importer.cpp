#include "actors/content/block_importer.hpp"

#include "actors/support/prepare.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir {

block_importer_actor spawn_block_importer(caf::actor_system& system, const domain& d,
                                          const std::shared_ptr<block_ledger>& ledger) {
  auto behavior = [ledger](block_importer_actor::pointer self) -> block_importer_actor::behavior_type {
    prepare(self);
    return {[ledger](const run_write_step& request) { return reply(request.step(ledger)); }};
  };
  return d.detach ? system.spawn<caf::detached>(behavior) : system.spawn(behavior);
}

} // namespace weir

#include "actors/store/content/block_importer.hpp"

#include "actors/store/holdings/reservation.hpp"
#include "actors/store/holdings/unpinned.hpp"
#include "actors/store/holdings/unpinned_usage.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/subscription.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir {

namespace block_importing {

using importer_impl = block_importer_actor::extend<follows_log>;

status release_unpinned(const domain& d, block_ledger& ledger, const owner_id& owner) {
  for (const bool is_public : {true, false})
    if (const auto holder = unpinned_holder(owner, is_public); ledger.holds_anything(holder)) {
      crash_point("user.before_unpinned");
      WEIR_CHECK(ledger.release(holder));
    }
  return forget_released(d.records(), owner);
}

void clean_up_if_deleted(importer_impl::pointer self, const domain& d, const std::shared_ptr<block_ledger>& ledger,
                         const accounts::user& u) {
  if (!u.deleting && !u.deleted)
    return;
  accounts::cancel_reservations(d.records(), u.name);
  if (const auto released = release_unpinned(d, *ledger, u.name); !released) {
    spdlog::warn("Cannot delete the unpinned blocks of user {}, will retry: {}", u.name.value,
                 to_string(released.error()));
    run_after(self, d.commits.timer, std::chrono::minutes{1},
              [self, d, ledger, u] { clean_up_if_deleted(self, d, ledger, u); });
  }
}

importer_impl::behavior_type importer(importer_impl::pointer self, const domain& d,
                                      const std::shared_ptr<block_ledger>& ledger) {
  prepare(self);
  if (const auto counted = count_older_unpinned(d.records(), *ledger); !counted)
    d.health().report("Cannot count the unpinned blocks", counted.error());
  const auto start = d.look();
  auto visit = [&](const stored<accounts::user>& u) { clean_up_if_deleted(self, d, ledger, u.value); };
  if (const auto read = start->each<accounts::user>(visit); !read)
    d.health().report("Cannot read the users, so deleted ones may keep unpinned blocks", read.error());
  const std::vector kinds{event_kind::user_changed, event_kind::instance_changed};
  follow_log(self, d, start->at(), kinds);
  auto on_event = [self, d, ledger](const event& e) {
    const auto state = d.look();
    if (e.kind == event_kind::instance_changed) {
      const instance_id id{e.subject};
      if (const auto found = state->find<ffs::instance>(id); found && (!*found || (*found)->value.deleting))
        accounts::cancel_reservations(d.records(), ffs::owner_of(id));
    } else if (const auto changed = state->get<accounts::user>(owner_id{e.subject})) {
      clean_up_if_deleted(self, d, ledger, changed->value);
    }
  };
  return {[ledger](const run_write_step& request) { return reply(request.step(ledger)); },
          log_handler(self, d, kinds, on_event)};
}

} // namespace block_importing

block_importer_actor spawn_block_importer(caf::actor_system& system, const domain& d,
                                          const std::shared_ptr<block_ledger>& ledger) {
  if (d.detach)
    return system.spawn<caf::detached>(block_importing::importer, d, ledger);
  return system.spawn(block_importing::importer, d, ledger);
}

} // namespace weir

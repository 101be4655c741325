#include "actors/collections/entry_linker.hpp"

#include "actors/accounts/usage.hpp"
#include "actors/collections/entries.hpp"
#include "actors/collections/tables.hpp"
#include "actors/ipfs/tables.hpp"
#include "actors/support/prepare.hpp"
#include "messages/support/log.hpp"

#include <caf/actor_system.hpp>
#include <caf/typed_event_based_actor.hpp>

namespace weir {

namespace entry_linking {

/// The content stays outside the collection if that was removed, the path was taken, or the entry exceeds a limit.
result<transaction_builder> link(const records::reader& state, const domain& d, const owner_id& owner,
                                 const content_id& id) {
  WEIR_TRY(const auto pending, state.find<pending_entry>({owner, id}));
  WEIR_TRY(const auto fetch, state.find<dag_fetch>({owner, id.value}));
  if (!pending || (fetch && !fetch->value.is_finished()))
    return transaction_builder{};
  collection_entry entry;
  entry.collection = pending->value.collection;
  entry.path = pending->value.path;
  entry.content = id;
  entry.modified = d.world.wall();
  auto t = collections::put_entry(state, entry, {!pending->value.overwrite}, {d.clock->now(), entry.modified});
  if (!t && t.error().code != errc::not_found && t.error().code != errc::already_exists)
    return t;
  if (!t || !accounts::charge(state, d.records(), *t))
    t = transaction_builder{};
  t->remove(*pending);
  return t;
}

void link_pending(caf::scheduled_actor* self, const domain& d, const std::string& key_prefix) {
  auto report = [](const status& s) {
    if (!s)
      spdlog::warn("Cannot put a fetched content into its collection: {}", to_string(s.error()));
  };
  auto visit = [&](const stored<pending_entry>& found) {
    d.commits.commit(
        self, [d, key = found.value](const records::reader& newest) { return link(newest, d, key.owner, key.content); },
        report);
  };
  report(d.look()->each<pending_entry>(visit, {key_prefix, {}}));
}

entry_linker_actor::behavior_type linker(entry_linker_actor::pointer self, const domain& d) {
  prepare(self);
  const std::vector kinds{event_kind::fetch_done, event_kind::fetch_failed, event_kind::fetch_removed};
  follow_log(self, d, d.look()->at(), kinds);
  link_pending(self, d, {});
  return {log_handler(self, d, kinds, [self, d](const event& e) {
    link_pending(self, d, records::encode_prefix(e.owner) + e.subject);
  })};
}

} // namespace entry_linking

entry_linker_actor spawn_entry_linker(caf::actor_system& system, const domain& d) {
  return system.spawn(entry_linking::linker, d);
}

} // namespace weir

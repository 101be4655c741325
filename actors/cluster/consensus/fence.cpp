#include "actors/cluster/consensus/fence.hpp"

#include "actors/cluster/consensus/replica.hpp"
#include "messages/support/log.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir::cluster {

namespace {

status check_payments(const transaction& t, const records::record_store& store) {
  for (const auto& e : t.events) {
    if (e.kind != event_kind::deal_intended && e.kind != event_kind::message_intended)
      continue;
    WEIR_TRY(const auto paused, store.snapshot()->find<payment_pause>(payment_pause::key));
    if (!paused)
      break;
    // The committer retries errc::overloaded, so a deal waits. A message may have a user who waits for the answer.
    return fail(e.kind == event_kind::deal_intended ? errc::overloaded : errc::precondition,
                "Payments are paused since the " + paused->value.reason
                    + ". Run `weir resume` when no other copy of this node or cluster is running.");
  }
  return {};
}

record_store_actor::behavior_type fenced_store(record_store_actor::pointer self, record_store_actor store,
                                               std::shared_ptr<records::record_store> records,
                                               std::optional<revision> fence) {
  return {
      [self, store, records, fence](atom::commit, transaction& t) -> caf::result<committed_ptr> {
        if (const auto allowed = check_payments(t, *records); !allowed)
          return to_caf(allowed.error());
        if (fence)
          add_fence(t, *fence);
        return self->delegate(store, atom::commit_v, std::move(t));
      },
      [self, store](const fold_log& request) { self->send(store, request); },
      [self, store](atom::status) { return self->delegate(store, atom::status_v); },
  };
}

} // namespace

record_store_actor spawn_fence(caf::actor_system& system, const committer& unfenced, revision fence) {
  return system.spawn(fenced_store, unfenced.store, unfenced.records, std::optional{fence});
}

record_store_actor guard_payments(caf::actor_system& system, const record_store_actor& store,
                                  const std::shared_ptr<records::record_store>& records) {
  if (const auto paused = records->snapshot()->find<payment_pause>(payment_pause::key); paused && !*paused)
    return store;
  spdlog::warn("the node is paused, so nothing is copied, repaired or renewed until you run `weir resume`");
  return system.spawn(fenced_store, store, records, std::optional<revision>{});
}

} // namespace weir::cluster

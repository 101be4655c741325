#include "actors/cluster/data/holders.hpp"
#include "actors/cluster/replication/respond.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/holdings/pieces/scrub_schedule.hpp"
#include "actors/support/prepare.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir::cluster {

namespace {

status verify_piece_file(const domain& d, piece_shelf& shelf, const piece& p, const read_observer& on_read) {
  WEIR_TRY(const bool intact, is_undamaged_piece(d, shelf, p, on_read));
  if (intact)
    return {};
  shelf.note_good(p.cid, std::nullopt); // `restore_piece` then examines the file, and reports and repairs the damage
  return fail(errc::corrupt, "The piece file is damaged on this member.", p.cid.text());
}

status check_piece_copy(const domain& d, piece_shelf& shelf, const check_replica& request) {
  const auto& id = request.object.root;
  WEIR_TRY(const auto p, d.look()->find<piece>(id));
  if (!p || !shelf.has_whole(p->value) || !shelf.known_good(id).value_or(true))
    return fail(errc::not_found, "The piece file is missing or damaged on this member.", id.text());
  return request.on_read ? verify_piece_file(d, shelf, p->value, request.on_read) : status{};
}

status release_piece_copy(const domain& d, piece_shelf& shelf, const object_id& object) {
  const auto state = d.look();
  if (!is_replicated(*state, object)) // the evictor decides, because this may be the last copy
    return {};
  WEIR_TRY(const auto id, cid::parse(name_of(object)));
  WEIR_TRY(const auto deals, deals_of_piece(*state, id));
  WEIR_TRY(const auto decision, release_gate(d, *state).member_replica(object.value));
  WEIR_CHECK(
      shelf.take_down(id, [&] { return std::ranges::none_of(deals, awaits_bytes) ? decision.permit : std::nullopt; }));
  if (shelf.has_file(id))
    return fail(errc::precondition, "The piece file is in use, or a provider may be downloading it.", id.text());
  return {};
}

replica_holder_actor::behavior_type piece_holder(replica_holder_actor::pointer self, const domain& d,
                                                 const std::shared_ptr<piece_shelf>& shelf) {
  prepare(self);
  auto run = [self, pool = d.pool](auto work) { return respond_from_pool(self, *pool, pool_lane::transfer, work); };
  return {
      [self, d](const fetch_replica& q) {
        auto restored = d.directory->ask(self, restore_piece::service, {}, restore_piece{q.object.root, {}, true});
        return respond_with(self,
                            std::move(restored).map([size = q.object.size](nothing) { return replica_size{size}; }));
      },
      [run, d, shelf](const release_replica& q) {
        return run([d, shelf, q] { return release_piece_copy(d, *shelf, q.id); });
      },
      [run, d, shelf](const check_replica& q) { return run([d, shelf, q] { return check_piece_copy(d, *shelf, q); }); },
  };
}

} // namespace

replica_holder_actor spawn_piece_holder(caf::actor_system& system, const domain& d,
                                        const std::shared_ptr<piece_shelf>& shelf) {
  return system.spawn(piece_holder, d, shelf);
}

} // namespace weir::cluster

#include "actors/store/member_copies/piece_copies.hpp"

#include "actors/model/datasets/downloaded_cars.hpp"
#include "actors/model/datasets/piece_urls.hpp"
#include "actors/model/deals/upkeep_forecast.hpp"
#include "actors/model/replicas/allocation.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/member_copies/release_check.hpp"
#include "actors/support/request.hpp"

#include <caf/send.hpp>

namespace weir::cluster {

namespace {

constexpr std::chrono::minutes piece_copies_timeout{60}, spare_release_retry{1};
constexpr std::chrono::seconds fetch_to_serve_timeout{20}; // Curio waits 30 s for the response headers

} // namespace

status replicate_piece(const cluster_context& cluster, const records::reader& state, const piece& p,
                       transaction_builder& t) {
  const auto id = piece_object(p.cid);
  if (is_replicated(state, id))
    return {};
  replicated_object wanted{.id = id, .root = p.cid, .size = room_to_fetch(p), .reason = "packed"};
  // Providers download such a CAR from this member only, and any member that sees its source can generate it again.
  WEIR_TRY(const bool is_generated, datasets::is_generated_car(state, p.cid));
  WEIR_TRY(const bool has_source, datasets::has_car_source(state, p.cid));
  WEIR_TRY(const auto servers, datasets::members_with_own_url(state));
  if (is_generated || (has_source && std::ranges::count(servers, cluster.self, &member::id) > 0)) {
    wanted.min_copies = wanted.max_copies = 1;
    wanted.preferred = {cluster.self};
    wanted.pin.metadata.push_back({"copies", "1"});
  }
  return replicate(cluster, state, std::move(wanted), true, t);
}

bool has_acknowledged_copies(const domain& d, const cid& piece_id) {
  if (!d.cluster)
    return true;
  const auto state = d.look();
  const auto object = state->get<replicated_object>(piece_object(piece_id));
  if (!object)
    return false;
  auto holders = holders_of(*d.cluster, *state, object->value.id);
  const auto members = read_roster(*d.cluster, *state);
  if (!holders || !members) // `await_piece_copies` reports the error
    return false;
  std::erase_if(*holders, [&d](const member& m) { return !is_responsive(*d.cluster, m.id); });
  return holders->size() >= copies_to_await(object->value, *members, d.cluster->settings.ack_replicas);
}

void await_piece_copies(caf::scheduled_actor* self, const domain& d, const cid& piece_id, const commit_done& done) {
  auto build = [d, piece_id](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto p, newest.get<piece>(piece_id));
    if (p.value.local)
      WEIR_CHECK(replicate_piece(*d.cluster, newest, p.value, t));
    if (!t.empty())
      t.must_be_unchanged(p);
    return t;
  };
  d.commits.commit(self, build, [self, d, piece_id, done](const status& registered) {
    if (!registered)
      return done(registered);
    const await_copies request{piece_object(piece_id), static_cast<std::uint32_t>(d.cluster->settings.ack_replicas),
                               piece_copies_timeout};
    request_by(
        self, d.cluster->replication->waiter, 2 * piece_copies_timeout, [done](nothing) { done({}); },
        [done](const caf::error& e) { done(from_caf(e)); }, request);
  });
}

result<bool> is_held_elsewhere(const domain& d, const cid& piece_id) {
  if (!d.cluster)
    return false;
  WEIR_TRY(const auto holders, holders_of(*d.cluster, *d.look(), piece_object(piece_id)));
  return std::ranges::any_of(holders, [&d](const member& m) { return m.id != d.cluster->self; });
}

void fetch_piece_to_serve(caf::scheduled_actor* self, const domain& d, const cid& piece_id, const commit_done& done) {
  fetch_replica request;
  request.object.root = piece_id;
  request_by(
      self, d.cluster->replication->pieces, fetch_to_serve_timeout, [done](const replica_size&) { done({}); },
      [done](const caf::error&) {
        done(fail(errc::overloaded, "The piece is being copied from another member. Try again later."));
      },
      request);
}

void release_spare_piece(caf::scheduled_actor* self, const domain& d, const std::shared_ptr<piece_shelf>& shelf,
                         const cid& piece_id) {
  auto is_spare = [d, shelf, piece_id] {
    if (d.stopping->load() || !shelf->has_file(piece_id))
      return false;
    const auto spare = is_spare_piece(*d.cluster, *d.look(), piece_id);
    if (!spare)
      d.health().log_error("piece " + piece_id.text() + " is kept, because its copies cannot be read", spare.error());
    return spare && *spare;
  };
  const auto object = d.look()->get<replicated_object>(piece_object(piece_id));
  if (!object || !is_spare())
    return;
  auto checked = [self, d, shelf, piece_id, is_spare](const result<nothing>& verified) {
    if (!verified)
      run_after(self, d.commits.timer, spare_release_retry,
                [self, d, shelf, piece_id] { release_spare_piece(self, d, shelf, piece_id); });
    else if (is_spare())
      caf::anon_send(d.cluster->replication->pieces, release_replica{piece_object(piece_id)});
  };
  verify_copies(self, *d.cluster, object->value, object->value.allocations).then(checked);
}

} // namespace weir::cluster

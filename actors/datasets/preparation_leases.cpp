#include "actors/datasets/preparation_leases.hpp"

#include "actors/cluster/data/data_replicas.hpp"
#include "actors/cluster/data/piece_copies.hpp"
#include "actors/support/request.hpp"

namespace weir::datasets {

using cluster::cluster_context;

namespace {

result<transaction_builder> release_lease(const cluster_context& cluster, const records::reader& state,
                                          const lease_key& key) {
  transaction_builder t;
  WEIR_TRY(const auto set, state.find<dataset>(std::get<0>(key)));
  WEIR_TRY(const auto lease, state.find<preparation_lease>(key));
  if (!set || set->value.state == dataset_state::completed) {
    for (const auto& left : leases_of(state, std::get<0>(key)))
      t.erase(left);
  } else if (lease && lease->value.member == cluster.self) {
    t.remove(*lease);
  }
  return t;
}

/// Records this member's file of the CAR as a replica, if it has one.
result<transaction_builder> register_car(const cluster_context& cluster, const records::reader& state,
                                         piece_shelf& shelf, const cid& piece_id) {
  transaction_builder t;
  const auto id = cluster::piece_object(piece_id);
  WEIR_TRY(const auto p, state.find<piece>(piece_id));
  WEIR_TRY(const bool registered, cluster::is_holder(cluster, state, id));
  if (registered || !p || !p->value.local || !shelf.has_whole(p->value))
    return t;
  t.must_be_unchanged(*p);
  if (cluster::is_replicated(state, id))
    WEIR_CHECK(cluster::report_gained(cluster, state, id, "generated", t));
  else
    WEIR_CHECK(cluster::replicate(cluster, state,
                                  {.id = id, .root = piece_id, .size = p->value.unpadded_size(), .reason = "generated"},
                                  true, t));
  return t;
}

} // namespace

bool is_lease_available(const cluster_context& cluster, const records::reader& state, const lease_key& key) {
  const auto lease = state.get<preparation_lease>(key);
  if (!lease || lease->value.member == cluster.self)
    return true;
  const auto health = state.get<cluster::member_health>(lease->value.member);
  return (health && health->value.silent) || !state.get<cluster::member>(lease->value.member);
}

result<transaction_builder> take_lease(const cluster_context& cluster, const records::reader& state,
                                       const lease_key& key) {
  if (!is_lease_available(cluster, state, key))
    return fail(errc::cancelled, "Another member has taken the step.");
  WEIR_TRY(const auto before, state.find<preparation_lease>(key));
  const preparation_lease own{std::get<0>(key), std::get<1>(key), cluster.self};
  transaction_builder t;
  if (!before)
    t.create(own);
  else if (before->value.member != cluster.self)
    t.update(*before, own);
  return t;
}

void drop_lease(caf::scheduled_actor* self, const domain& d, const lease_key& key, const std::function<void()>& then) {
  d.commits.commit(
      self, [&d, key](const records::reader& newest) { return release_lease(*d.cluster, newest, key); },
      [then](const status&) { then(); }); // a lease that stays is this member's to take again
}

void release_when_copied(caf::scheduled_actor* self, const domain& d, piece_shelf& shelf, const lease_key& key,
                         const std::function<void()>& then) {
  const auto finish = [self, &d, key, then] { drop_lease(self, d, key, then); };
  const auto g = d.look()->get<generation>({std::get<0>(key), std::get<1>(key) - 1});
  if (!g || !g->value.done())
    return finish();
  const auto piece_id = g->value.piece;
  // Each round asks again how many members are up.
  const auto failed = [self, &d, &shelf, key, then, finish](const caf::error& e) {
    if (from_caf(e).code == errc::not_found) // the CAR is not stored
      return finish();
    run_after(self, d.commits.timer, std::chrono::milliseconds{200},
              [self, &d, &shelf, key, then] { release_when_copied(self, d, shelf, key, then); });
  };
  const auto build = [&d, &shelf, piece_id](const records::reader& newest) {
    return register_car(*d.cluster, newest, shelf, piece_id);
  };
  d.commits.commit(self, build, [self, &d, piece_id, finish, failed](const status&) {
    const cluster::await_copies request{cluster::piece_object(piece_id), needed_copies(*d.cluster, *d.look()),
                                        std::chrono::seconds{5}};
    request_by(
        self, d.cluster->replication->waiter, std::chrono::minutes{1}, [finish](nothing) { finish(); }, failed,
        request);
  });
}

build_transaction with_replicas(const domain& d, std::vector<stored_car> cars, build_transaction step) {
  if (!d.cluster)
    return step;
  return [cluster = d.cluster, cars = std::move(cars),
          step = std::move(step)](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(auto t, step(newest));
    for (std::size_t i = 0; i < cars.size() && !t.empty(); ++i)
      WEIR_CHECK(
          cluster::replicate_piece(*cluster, newest, {.cid = cars[i].piece, .padded_size = cars[i].piece_size}, t));
    return t;
  };
}

std::vector<preparation_lease> leases_of(const records::reader& state, const std::string& dataset_id) {
  std::vector<preparation_lease> all;
  (void)state.each<preparation_lease>([&](const stored<preparation_lease>& l) { all.push_back(l.value); },
                                      {dataset_id.empty() ? "" : records::encode_prefix(dataset_id), {}});
  return all;
}

std::vector<cluster::member_id> other_core_members(const cluster_context& cluster, const records::reader& state) {
  std::vector<cluster::member_id> ids;
  for (const auto& [m, written] : state.list<cluster::member>().value_or({}))
    if (m.core && m.id != cluster.self && cluster::is_responsive(cluster, m.id))
      ids.push_back(m.id);
  return ids;
}

std::uint32_t needed_copies(const cluster_context& cluster, const records::reader& state) {
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(
      {cluster.settings.ack_replicas, cluster.settings.replication, other_core_members(cluster, state).size() + 1}));
}

bool is_car_missing(const cluster_context& cluster, const records::reader& state, piece_shelf& shelf,
                    const cid& piece_id) {
  const auto p = state.get<piece>(piece_id);
  if (!p || !p->value.local || shelf.has_whole(p->value))
    return false;
  return std::ranges::none_of(cluster::holders_of(cluster, state, cluster::piece_object(piece_id)).value_or({}),
                              [&](const cluster::member& m) { return cluster::is_responsive(cluster, m.id); });
}

} // namespace weir::datasets

#include "actors/datasets/preparation_leases.hpp"

#include "actors/model/deals/upkeep_forecast.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/member_copies/piece_copies.hpp"

namespace weir::datasets {

using cluster::cluster_context;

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
    WEIR_CHECK(cluster::replicate(
        cluster, state, {.id = id, .root = piece_id, .size = room_to_fetch(p->value), .reason = "generated"}, true, t));
  return t;
}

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

build_transaction with_replicas(const domain& d, std::vector<stored_car> cars, build_transaction step) {
  if (!d.cluster)
    return step;
  return [cluster = d.cluster, cars = std::move(cars),
          step = std::move(step)](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(auto t, step(newest));
    for (std::size_t i = 0; i < cars.size() && !t.empty(); ++i)
      WEIR_CHECK(cluster::replicate_piece(*cluster, newest, piece_of(cars[i]), t));
    return t;
  };
}

std::vector<preparation_lease> leases_of(const records::reader& state, const std::string& dataset_id) {
  std::vector<preparation_lease> all;
  (void)state.each<preparation_lease>([&](const stored<preparation_lease>& l) { all.push_back(l.value); },
                                      {dataset_id.empty() ? "" : records::encode_prefix(dataset_id), {}});
  return all;
}

result<std::vector<cluster::member_id>> other_core_members(const cluster_context& cluster,
                                                           const records::reader& state) {
  std::vector<cluster::member_id> ids;
  WEIR_TRY(const auto members, state.list<cluster::member>());
  for (const auto& [m, written] : members)
    if (m.core && m.id != cluster.self && cluster::is_responsive(cluster, m.id))
      ids.push_back(m.id);
  return ids;
}

result<std::uint32_t> needed_copies(const cluster_context& cluster, const records::reader& state) {
  WEIR_TRY(const auto others, other_core_members(cluster, state));
  return static_cast<std::uint32_t>(
      std::min<std::uint64_t>({cluster.settings.ack_replicas, cluster.settings.replication, others.size() + 1}));
}

result<bool> is_car_missing(const cluster_context& cluster, const records::reader& state, piece_shelf& shelf,
                            const cid& piece_id) {
  WEIR_TRY(const auto p, state.find<piece>(piece_id));
  if (!p || !p->value.local || shelf.has_whole(p->value))
    return false;
  WEIR_TRY(const auto holders, cluster::holders_of(cluster, state, cluster::piece_object(piece_id)));
  return std::ranges::none_of(holders, [&](const cluster::member& m) { return cluster::is_responsive(cluster, m.id); });
}

} // namespace weir::datasets

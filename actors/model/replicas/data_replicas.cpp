#include "actors/model/replicas/data_replicas.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/replicas/batches.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir::cluster {

namespace {

/// --replication, or as many members as can take a copy.
result<std::size_t> reachable_copies(const cluster_context& cluster, const records::reader& state) {
  WEIR_TRY(const auto members, state.list<member>());
  std::size_t usable = 0;
  for (const auto& m : members) {
    WEIR_TRY(const auto health, state.find<member_health>(m.value.id));
    usable += m.value.draining || (health && health->value.failed) ? 0 : 1;
  }
  return std::clamp<std::size_t>(usable, 1, cluster.settings.replication);
}

} // namespace

result<object_id> find_object_of_content(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto batched, state.find<batched_content>(id));
  return batched ? batched->value.object : content_object(id);
}

result<bool> is_content_replicated(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto object, find_object_of_content(state, id));
  return is_replicated(state, object);
}

bool is_replicated(const records::reader& state, const object_id& id) {
  const auto found = state.find<replicated_object>(id);
  return !found || *found || id.value.empty();
}

result<bool> is_holder(const cluster_context& cluster, const records::reader& state, const object_id& id) {
  WEIR_TRY(const auto own, state.find<replica>({id, cluster.self}));
  return own && own->value.state == replica_state::held;
}

bool has_no_holder(const records::reader& state, const object_id& id) {
  const auto replicas = replicas_of(state, id);
  const auto is_copy = [&state](const auto& r) {
    return r.value.state == replica_state::held && state.get<member>(r.value.member);
  };
  return state.get<replicated_object>(id) && replicas && std::ranges::none_of(*replicas, is_copy);
}

result<bool> has_enough_copies(const cluster_context& cluster, const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto wanted, reachable_copies(cluster, state));
  WEIR_TRY(const auto p, state.get<piece>(piece_id));
  WEIR_TRY(const auto holders, holders_of(cluster, state, piece_object(piece_id)));
  return p.value.local && holders.size() >= wanted;
}

result<std::vector<cid>> complete_pieces_of(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto places, places_of(state, id));
  std::vector<cid> pieces;
  if (!places.parts.empty() && places.parts.size() == places.parts[0].parts)
    std::ranges::transform(places.parts, std::back_inserter(pieces), &placement::piece);
  return pieces;
}

result<bool> block_needs::operator()(const content& c) {
  if (!c.local || c.state == content_state::removed)
    return false;
  WEIR_TRY(const auto pieces, complete_pieces_of(state_, c.id));
  WEIR_TRY(const auto lacking, first_without_copies(pieces));
  return lacking || pieces.empty();
}

result<std::optional<cid>> block_needs::first_without_copies(const std::vector<cid>& pieces) {
  for (const auto& id : pieces) {
    if (!pieces_.contains(id)) {
      WEIR_TRY(pieces_[id], has_enough_copies(cluster_, state_, id));
    }
    if (!pieces_[id])
      return std::optional{id};
  }
  return std::optional<cid>{};
}

status replicate_content(const domain& d, const records::reader& state, const content& c, transaction_builder& t) {
  return replicate_contents(d, state, {&c, 1}, t);
}

status replicate_contents(const domain& d, const records::reader& state, std::span<const content> contents,
                          transaction_builder& t) {
  if (!d.cluster)
    return {};
  const auto replicate_alone = [&](const content& c) {
    t.must_be_absent<batched_content>(c.id);
    return replicate(
        *d.cluster, state,
        {.id = content_object(c.id), .owner = c.owner, .root = c.cid, .size = c.dag_size, .reason = "stored"}, true, t);
  };
  std::vector<const content*> batchable;
  for (const auto& c : contents) {
    WEIR_TRY(const auto object, find_object_of_content(state, c.id));
    if (is_replicated(state, object))
      continue;
    WEIR_TRY(const auto earlier_copy, state.find<replica>({object, d.cluster->self})); // it may be releasing
    if (!earlier_copy)
      batchable.push_back(&c);
    else
      WEIR_CHECK(replicate_alone(c));
  }
  for (const auto& batch : plan_batches(batchable))
    WEIR_CHECK(batch.size() == 1 ? replicate_alone(*batch[0])
                                 : create_batch(*d.cluster, state, d.world.uuid(), batch, t));
  return {};
}

bool may_commit_later(const domain& d, const error& why) {
  return d.cluster && (why.code == errc::outcome_unknown || why.code == errc::shutting_down);
}

result<bool> is_spare_piece(const cluster_context& cluster, const records::reader& state, const cid& piece_id) {
  const auto id = piece_object(piece_id);
  WEIR_TRY(const auto object, state.find<replicated_object>(id));
  WEIR_TRY(const bool counts, is_holder(cluster, state, id));
  if (!object || counts || object->value.allocations.empty())
    return false;
  WEIR_TRY(const auto holders, holders_of(cluster, state, id));
  return std::ranges::all_of(object->value.allocations, [&](const member_id& allocated) {
    return std::ranges::find(holders, allocated, &member::id) != holders.end();
  });
}

} // namespace weir::cluster

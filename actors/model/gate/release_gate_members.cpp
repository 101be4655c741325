// The gate's rules for the replicas of a cluster's members.
#include "actors/model/gate/known_damage.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/replicas/data_replicas.hpp"

namespace weir {

result<release_decision> release_gate::member_replica(const std::string& object_id) const {
  const cluster::object_id id{object_id};
  WEIR_TRY(const auto own, state_.find<cluster::replica>({id, env_.cluster->self}));
  bool is_replaced = own && own->value.state == cluster::replica_state::releasing;
  if (!is_replaced && cluster::kind_of(id) == cluster::object_kind::piece) {
    WEIR_TRY(const auto piece_id, cid::parse(cluster::name_of(id)));
    WEIR_TRY(is_replaced, cluster::is_spare_piece(*env_.cluster, state_, piece_id));
  }
  if (!is_replaced)
    return release_decision{};
  const bool is_wanted = cluster::is_replicated(state_, id);
  return unless_damaged(env_, release_permit{is_wanted ? release_reason::redundant : release_reason::unwanted});
}

result<release_decision> release_gate::member_blocks(const content_id& id, cluster::block_needs& needs) const {
  WEIR_TRY(const auto c, state_.find<content>(id));
  if (!c)
    return unless_damaged(env_, release_permit{release_reason::unwanted});
  if (!c->value.local)
    return content_blocks(c->value);
  WEIR_TRY(const bool is_needed, needs(c->value));
  if (!is_needed)
    return unless_damaged(env_, release_permit{release_reason::redundant});
  // Without a replicated object it may have left its piece since, and then these blocks are its only copy.
  WEIR_TRY(const auto object, cluster::find_object_of_content(state_, id));
  return cluster::is_replicated(state_, object) ? member_replica(object.value) : release_decision{};
}

} // namespace weir

#include "actors/cluster/data/transfer_claims.hpp"

namespace weir::cluster {

result<transaction_builder> claim_transfer(const cluster_context& cluster, const records::reader& state,
                                           const deal_uuid& id) {
  transaction_builder t;
  WEIR_TRY(const auto x, state.get<deal>(id));
  WEIR_TRY(const auto before, state.find<transfer_claim>(id));
  auto after = before ? before->value : transfer_claim{id, {}};
  if (x.value.state > deal_state::proposed || std::ranges::find(after.members, cluster.self) != after.members.end())
    return t;
  after.members.push_back(cluster.self);
  t.must_be_unchanged(x);
  before ? t.update(*before, after) : t.create(after);
  return t;
}

result<bool> serves_alone(const cluster_context& cluster, const records::reader& state, const deal_uuid& id,
                          transaction_builder& t) {
  WEIR_TRY(const auto claim, state.find<transfer_claim>(id));
  claim ? t.must_be_unchanged(*claim) : t.must_be_absent<transfer_claim>(id);
  return !claim || claim->value.members == std::vector{cluster.self};
}

result<transaction_builder> delete_transfer_claim(const records::reader& state, const deal_uuid& id) {
  transaction_builder t;
  WEIR_TRY(const auto claim, state.find<transfer_claim>(id));
  if (claim)
    t.remove(*claim);
  return t;
}

} // namespace weir::cluster

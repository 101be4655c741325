#include "actors/model/replicas/transfer_claims.hpp"

#include "actors/model/replicas/tables.hpp"

namespace weir::cluster {

namespace {

/// A member that was removed counts as failed.
result<member_health> health_of_claimant(const records::reader& state, const member_id& id) {
  WEIR_TRY(const auto present, state.find<member>(id));
  WEIR_TRY(const auto health, state.find<member_health>(id));
  if (!present)
    return member_health{.member = id, .silent = true, .failed = true};
  return health ? health->value : member_health{.member = id};
}

} // namespace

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
                          epoch_delta stalled_for, transaction_builder& t) {
  WEIR_TRY(const auto claim, state.find<transfer_claim>(id));
  claim ? t.must_be_unchanged(*claim) : t.must_be_absent<transfer_claim>(id);
  for (const auto& claimant : claim ? claim->value.members : std::vector<member_id>{}) {
    WEIR_TRY(const auto health, health_of_claimant(state, claimant));
    if (claimant != cluster.self && (!health.failed || stalled_for < lost_member_timeout))
      return false;
  }
  return true;
}

result<bool> was_interrupted(const records::reader& state, const deal& before) {
  WEIR_TRY(const auto elected, state.find<leader>(records::table_of<leader>::key()));
  const bool lacks_piece = !before.transfer_token.empty() && before.bytes_served < before.transfer_size();
  if (!elected || before.state > deal_state::proposed || (before.state == deal_state::proposed && !lacks_piece))
    return false;
  if (elected->value.since > before.created)
    return true;
  WEIR_TRY(const auto claim, state.find<transfer_claim>(before.uuid));
  for (const auto& claimant : claim ? claim->value.members : std::vector<member_id>{}) {
    WEIR_TRY(const auto health, health_of_claimant(state, claimant));
    if (health.silent)
      return true;
  }
  return false;
}

result<transaction_builder> delete_transfer_claim(const records::reader& state, const deal_uuid& id) {
  transaction_builder t;
  WEIR_TRY(const auto claim, state.find<transfer_claim>(id));
  if (claim)
    t.remove(*claim);
  return t;
}

} // namespace weir::cluster

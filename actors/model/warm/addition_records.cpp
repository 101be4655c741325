#include "actors/model/warm/addition_records.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_events.hpp"

namespace weir::warm {

namespace {

/// From the first permission until the copy is given up. It can still reach the chain later.
constexpr epoch_delta landing_limit = epochs_per_day / 12;

} // namespace

metadata set_metadata(const set_record& set, const account_record& account) {
  metadata entries{{source_key, source_value}, {node_key, account.tag}};
  if (set.indexed)
    entries.push_back({indexing_key, ""});
  return entries;
}

result<transaction_builder> bind_copies(const records::reader& state, std::span<const deal> copies,
                                        const std::string& nonce, epoch now) {
  transaction_builder t;
  for (const auto& copy : copies) {
    WEIR_TRY(const auto before, state.get<deal>(copy.uuid));
    if (before.value.state > deal_state::proposed)
      return fail(errc::cancelled, "The copy has reached the chain or has ended.");
    auto after = before.value;
    if (after.attempts == 0 || after.warm.nonce != nonce)
      after.start = now + landing_limit;
    ++after.attempts;
    after.warm.nonce = nonce;
    t.update(before, after);
  }
  return t;
}

result<transaction_builder> assign_listed_piece(const records::reader& state, const deal_uuid& id,
                                                std::uint64_t data_set, std::uint64_t piece_id, deal_moment at) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.get<deal>(id));
  if (before.value.state > deal_state::proposed)
    return t;
  auto after = before.value;
  after.warm.nonce.clear();
  after.warm.data_set = data_set;
  after.warm.piece_id = piece_id;
  after.start = at.now + landing_limit;
  reach(after, deal_state::proposed, at.now, at.time);
  t.update(before, after);
  WEIR_CHECK(say_deal(state, t, event_kind::deal_proposed, after));
  return t;
}

result<transaction_builder> end_waiting_copy(const records::reader& state, const deal_uuid& id, const problem& why,
                                             const deal_policy& policy, deal_moment at) {
  WEIR_TRY(const auto present, state.get<deal>(id));
  if (present.value.state > deal_state::proposed)
    return transaction_builder{};
  return end_deal(state, id, why.code == errc::deal_rejected ? deal_state::rejected : deal_state::failed, why, policy,
                  at);
}

} // namespace weir::warm

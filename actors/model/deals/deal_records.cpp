#include "actors/model/deals/deal_records.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_events.hpp"
#include "actors/model/deals/provider_record.hpp"
#include "storage/records/loose_contents.hpp"

namespace weir {

filecoin::deal_proposal proposal_of(const deal& d) {
  filecoin::deal_proposal p;
  p.piece = d.piece;
  p.padded_size = d.padded_size;
  p.verified = d.verified;
  p.client = d.client;
  p.provider = d.provider;
  p.label = {d.label, true};
  p.start = d.start;
  p.end = d.end;
  p.price_per_epoch = d.price_per_epoch;
  p.provider_collateral = d.provider_collateral;
  p.client_collateral = d.client_collateral;
  return p;
}

result<std::vector<deal>> deals_of_piece(const records::reader& state, const cid& piece_id) {
  std::vector<deal> deals;
  WEIR_TRY(auto keys, state.keys<records::piece_deals>(piece_id));
  for (auto& key : keys) {
    WEIR_TRY(auto d, state.get<deal>(std::get<1>(key)));
    deals.push_back(std::move(d.value));
  }
  return deals;
}

/// A content with terms of its own is alone in its piece, but for others with the same bytes: it has one segment.
result<std::vector<content>> contents_on_own_terms(const records::reader& state, const piece& p) {
  std::vector<content> found;
  if (p.segments != 1)
    return found;
  WEIR_TRY(auto keys, records::loose_keys_of_piece(state, p.cid));
  for (auto& key : keys) {
    WEIR_TRY(auto c, state.find<content>(std::get<1>(key)));
    if (c && c->value.terms.own)
      found.push_back(std::move(c->value));
  }
  return found;
}

result<transaction_builder> accept_deal(const records::reader& state, const deal_uuid& id, const cid& proposal,
                                        deal_moment at) {
  transaction_builder t;
  WEIR_TRY(auto before, state.get<deal>(id));
  auto after = before.value;
  if (after.proposal.empty())
    after.proposal = proposal;
  if (after.state != deal_state::intended) { // it came for the bytes before its answer was heard
    if (after.proposal != before.value.proposal)
      t.update(before, after);
    return t;
  }
  ++after.attempts;
  reach(after, deal_state::proposed, at.now, at.time);
  t.update(before, after);
  WEIR_CHECK(say_deal(state, t, event_kind::deal_proposed, after));
  WEIR_CHECK(credit_provider(state, after.provider, at.now, t));
  return t;
}

result<transaction_builder> end_deal(const records::reader& state, const deal_uuid& id, deal_state how,
                                     const problem& why, const deal_policy& policy, deal_moment at) {
  transaction_builder t;
  WEIR_TRY(auto before, state.get<deal>(id));
  if (!allowed(before.value.state, how))
    return t;
  auto after = before.value;
  after.problem = why;
  after.fate_unknown = false;
  reach(after, how, at.now, at.time);
  after.problem.message += remedy_for(after, at.now);
  t.update(before, after);
  WEIR_CHECK(say_deal(state, t, event_of(how), after));
  if (how == deal_state::expired || why.code == errc::signature || why.code == errc::cancelled)
    return t; // the provider had no part in it
  WEIR_CHECK(blame_provider(state, before.value, after, policy, at.now, t));
  return t;
}

result<transaction_builder> mark_fate_unknown(const records::reader& state, const deal_uuid& id, const problem& why) {
  transaction_builder t;
  WEIR_TRY(auto before, state.get<deal>(id));
  auto after = before.value;
  if (after.state != deal_state::proposed || std::exchange(after.fate_unknown, true))
    return t;
  after.problem = why;
  t.update(before, after);
  WEIR_CHECK(say_deal(state, t, event_kind::deal_unresolved, after));
  return t;
}

bool is_delayed(const deal& d) {
  return d.state == deal_state::proposed && d.problem.code == errc::overloaded;
}

result<transaction_builder> show_delay(const records::reader& state, const deal_uuid& id, const problem& delay) {
  transaction_builder t;
  WEIR_TRY(auto before, state.get<deal>(id));
  auto after = before.value;
  const bool is_open = after.state == deal_state::proposed || after.state == deal_state::published;
  if (!is_open || after.fate_unknown || after.problem.message == delay.message)
    return t;
  after.problem = delay;
  t.update(before, after);
  return t;
}

result<transaction_builder> move_deal(const records::reader& state, const deal_uuid& id, deal_state to, bool reverted,
                                      const chain_facts& facts, deal_moment at) {
  transaction_builder t;
  WEIR_TRY(auto before, state.get<deal>(id));
  auto after = before.value;
  if (after.state != to && !allowed(after.state, to))
    return t;
  after.id = facts.id;
  after.sector = facts.sector;
  after.sector_start = facts.sector_start;
  if (!facts.publish_message.empty())
    after.publish_message = facts.publish_message;
  bool moved = after.state != to;
  if (std::exchange(after.fate_unknown, false) || is_delayed(after) || after.state == deal_state::failed
      || after.state == deal_state::rejected || (moved && after.state == deal_state::published))
    after.problem = {};
  if (moved)
    reach(after, to, at.now, at.time);
  if (!moved && after.id == before.value.id && after.sector_start == before.value.sector_start)
    return t;
  t.update(before, after);
  if (moved || reverted)
    WEIR_CHECK(say_deal(state, t, reverted ? event_kind::deal_reverted : event_of(to), after));
  return t;
}

} // namespace weir

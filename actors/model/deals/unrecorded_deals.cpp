#include "actors/model/deals/unrecorded_deals.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_events.hpp"
#include "actors/model/deals/judge.hpp"
#include "messages/types/varint.hpp"

#include <algorithm>

namespace weir {

namespace {

void link_to_renewed_deal(deal& made, const std::vector<deal>& others) {
  for (const auto& old : others)
    if (is_good(old.state) && old.content == made.content && old.provider == made.provider && old.end < made.end
        && std::ranges::find(others, old.uuid, &deal::replaces) == others.end())
      made.replaces = old.uuid;
}

} // namespace

const content* promise_of_deal(const deal& made, const piece& p, const std::vector<content>& own,
                               const std::vector<deal>& others) {
  const auto rank = [&](const content* c) {
    const auto counted = deals_for(c != nullptr ? c->id : content_id{}, others);
    const bool has_payer = c != nullptr && !c->terms.client.empty();
    const auto copies = c == nullptr ? p.copies : c->state == content_state::removed ? 0 : c->copies;
    const auto same_term = std::ranges::count_if(counted, [&](const deal& d) {
      return is_good(d.state) && std::abs(d.start - made.start) < (made.end - made.start) / 2;
    });
    const int payer = !has_payer ? 1 : c->terms.client == made.client ? 0 : 2;
    return std::tuple{payer == 2, same_term >= copies, copies == 0, payer, c == nullptr};
  };
  const content* best = nullptr;
  for (const auto& c : own)
    if (rank(&c) < rank(best))
      best = &c;
  return best;
}

deal record_of_chain_deal(const chain_deal& theirs, const address& client, const piece& p,
                          const std::vector<content>& own, const std::vector<deal>& others, deal_moment at) {
  deal made;
  made.id = theirs.id;
  made.piece = theirs.piece;
  made.padded_size = theirs.padded_size;
  made.imported = client.empty();
  made.client = made.imported ? theirs.client : client;
  made.provider = theirs.provider;
  made.label = theirs.label;
  made.verified = theirs.verified;
  made.start = theirs.start;
  made.end = theirs.end;
  made.price_per_epoch = theirs.price_per_epoch;
  made.provider_collateral = theirs.provider_collateral;
  made.client_collateral = theirs.client_collateral;
  made.replaceable = !made.imported;
  // The chain does not say when it was proposed, and the budget counts it from then.
  made.created_at = std::max(epoch{0}, std::min(at.now, theirs.start - deal_policy{}.start_delay));
  made.created = unix_ms{at.time.value - (at.now - made.created_at) * epoch_seconds * 1000};
  reach(made, deal_state::published, at.now, at.time);
  if (const auto* promised = promise_of_deal(made, p, own, others)) {
    made.content = promised->id;
    made.round = promised->terms.round;
    made.keep_unsealed = promised->terms.fast_retrieval;
  }
  link_to_renewed_deal(made, others);
  return made;
}

result<transaction_builder> adopt_chain_deal(const records::reader& state, const chain_deal& theirs,
                                             const address& client, const deal_uuid& id, deal_moment at) {
  transaction_builder t;
  WEIR_TRY(const auto p, state.find<piece>(theirs.piece));
  if (!p || p->value.padded_size != theirs.padded_size)
    return t;
  WEIR_TRY(const auto others, deals_of_piece(state, theirs.piece));
  const auto is_recorded = [&](const deal& d) {
    return same_deal(d, theirs, {})
           && (d.id == theirs.id || (d.id == deal_id{} && d.client == client && is_good(d.state)));
  };
  if (std::ranges::any_of(others, is_recorded))
    return t;
  WEIR_TRY(const auto own, contents_on_own_terms(state, p->value));
  auto made = record_of_chain_deal(theirs, client, p->value, own, others, at);
  made.uuid = id;
  t.create(made);
  WEIR_CHECK(say_deal(state, t, event_kind::deal_published, made));
  return t;
}

/// The row has no second epoch, so nothing counts as read for a deal that has no id yet.
status read_events_after(records::record_store& store, epoch from) {
  std::string value;
  put_varint(value, static_cast<std::uint64_t>(from.value + 1));
  const records::local_mutation row{event_cursor_table, event_cursor_key, std::move(value)};
  return store.local_write({&row, 1}, records::durability::synced);
}

} // namespace weir

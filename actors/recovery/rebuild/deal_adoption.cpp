// Every live deal on chain gets exactly one record, which counts for the promise that paid for it. Otherwise the deal
// maker would buy that copy again.
#include "actors/catalog/rollup_rules.hpp"
#include "actors/deals/records/deal_records.hpp"
#include "actors/deals/records/plan.hpp"
#include "actors/deals/records/provider_rules.hpp"
#include "actors/deals/rollup.hpp"
#include "actors/deals/tracker/judge.hpp"
#include "actors/recovery/rebuild/steps.hpp"
#include "actors/recovery/rebuild/warm_adoption.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

void take_chain_state(const sources& chain, const chain_deal& theirs, deal& ours) {
  ours.id = theirs.id;
  ours.sector = theirs.sector;
  ours.sector_start = theirs.sector_start;
  ours.fate_unknown = ours.transfer_stalled = false;
  const auto judged = judge(ours, {theirs, chain.head, chain.finalized});
  ours.problem = judged.why;
  reach(ours, judged.state, chain.head, chain.time);
}

/// A deal of the catalog that the chain does not have.
void settle_absent_deal(const sources& chain, bool is_listing_complete, deal& ours) {
  const auto end_as = [&](deal_state state, problem why) {
    ours.problem = std::move(why);
    ours.fate_unknown = false;
    reach(ours, state, chain.head, chain.time);
  };
  if (ours.state == deal_state::active && ours.end <= chain.head)
    end_as(deal_state::expired, {});
  else if (ours.state == deal_state::active)
    end_as(deal_state::slashed, {errc::chain_error, "The deal was terminated on chain before its end epoch."});
  else if (ours.start <= chain.finalized && (is_listing_complete || ours.id != deal_id{}))
    end_as(deal_state::failed, {errc::cancelled, "The deal was not on chain when the node was recovered."});
  else if (ours.state == deal_state::intended) // the lost node has probably sent it; the tracker finds out
    reach(ours, deal_state::proposed, chain.head, chain.time);
}

/// The content with its own terms that the deal was made for, or null if it belongs to the piece's promise.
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

deal record_of_chain_deal(const step_context& c, const chain_deal& theirs) {
  const auto client = c.search.clients().find(theirs.client);
  deal made;
  made.uuid = deal_uuid{make_uuid()};
  made.piece = theirs.piece;
  made.padded_size = theirs.padded_size;
  made.imported = client == c.search.clients().end();
  made.client = made.imported ? theirs.client : client->second;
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
  made.created_at = std::max(epoch{0}, std::min(c.chain.head, theirs.start - deal_policy{}.start_delay));
  made.created = unix_ms{c.chain.time.value - (c.chain.head - made.created_at) * epoch_seconds * 1000};
  take_chain_state(c.chain, theirs, made);
  return made;
}

void link_to_renewed_deal(deal& made, const std::vector<deal>& others) {
  for (const auto& old : others)
    if (is_good(old.state) && old.content == made.content && old.provider == made.provider && old.end < made.end
        && std::ranges::find(others, old.uuid, &deal::replaces) == others.end())
      made.replaces = old.uuid;
}

/// Of several proposals with the same terms, the one that was not refused gets the deal.
void match_proposals(const step_context& c, const remote_piece& remote, std::vector<deal>& known) {
  for (const bool good : {true, false})
    for (const auto& theirs : remote.deals) {
      const auto client = c.search.clients().find(theirs.client);
      const auto is_recorded = [&](const deal& d) { return d.id == theirs.id && is_good(d.state); };
      if (client == c.search.clients().end() || std::ranges::any_of(known, is_recorded))
        continue;
      const auto proposal = std::ranges::find_if(known, [&](const deal& d) {
        return (d.id == deal_id{} || !good) && is_good(d.state) == good && d.client == client->second
               && same_deal(d, theirs, {});
      });
      if (proposal != known.end())
        take_chain_state(c.chain, theirs, *proposal);
    }
}

status add_chain_deals(const step_context& c, const piece& p, const remote_piece& remote, std::vector<deal>& known) {
  WEIR_TRY(const auto own, contents_on_own_terms(*c.writer.state(), p));
  for (const auto& theirs : remote.deals) {
    if (theirs.id == deal_id{}) // a warm copy
      continue;
    ++c.found.deals;
    if (std::ranges::any_of(known, [&](const deal& d) { return d.id == theirs.id && is_good(d.state); }))
      continue;
    auto made = record_of_chain_deal(c, theirs);
    if (const auto* promised = promise_of_deal(made, p, own, known)) {
      made.content = promised->id;
      made.round = promised->terms.round;
      made.keep_unsealed = promised->terms.fast_retrieval;
    }
    link_to_renewed_deal(made, known);
    known.push_back(std::move(made));
  }
  return {};
}

status add_warm_deals(const step_context& c, const piece& p, std::vector<deal>& known) {
  WEIR_TRY(auto added, adopt_warm_copies(c, p, known));
  if (added.empty())
    return {};
  WEIR_TRY(const auto own, contents_on_own_terms(*c.writer.state(), p));
  for (auto& made : added) {
    if (const auto* promised = promise_of_deal(made, p, own, known)) {
      made.content = promised->id;
      made.round = promised->terms.round;
    }
    known.push_back(std::move(made));
  }
  return {};
}

status adopt_deals_of_piece(const step_context& c, const records::reader& state, const piece& p,
                            bool is_listing_complete) {
  WEIR_TRY(auto known, deals_of_piece(state, p.cid));
  const auto remote = c.pieces.all().find(p.cid);
  if (remote != c.pieces.all().end())
    match_proposals(c, remote->second, known);
  for (auto& ours : known) {
    if (!is_good(ours.state) || ours.is_warm())
      continue;
    const auto theirs = c.search.deals().find(ours.id);
    if (theirs != c.search.deals().end() && same_deal(ours, theirs->second, {}))
      take_chain_state(c.chain, theirs->second, ours);
    else
      settle_absent_deal(c.chain, is_listing_complete, ours);
  }
  if (remote != c.pieces.all().end())
    WEIR_CHECK(add_chain_deals(c, p, remote->second, known));
  WEIR_CHECK(add_warm_deals(c, p, known));
  for (const auto& d : known)
    c.writer.batch().put(d);
  return {};
}

/// Reads need the providers' present addresses before the node has asked the chain for them.
status record_deal_providers(const step_context& c) {
  std::set<address> ids;
  for (const auto& [id, remote] : c.pieces.all())
    for (const auto& d : remote.deals)
      if (d.id != deal_id{})
        ids.insert(d.provider);
  const auto state = c.writer.state();
  for (const auto& id : ids) {
    WEIR_TRY(const auto known, state->find<provider>(id));
    auto record = known ? known->value : provider{};
    record.id = id;
    c.writer.batch().put(with_chain_entry(record, c.pieces.providers().entry_of(id)));
    WEIR_CHECK(c.writer.commit_if_full());
  }
  return {};
}

status roll_up_piece(const step_context& c, const cid& id) {
  constexpr std::size_t contents_at_once = 2000;
  content_id after;
  do {
    WEIR_TRY(auto t, roll_up(*c.writer.state(), id, c.chain.head, c.chain.time, contents_at_once, after));
    auto changes = t.take();
    changes.events.clear(); // these things happened on the lost node
    WEIR_CHECK(c.writer.commit(std::move(changes)));
  } while (!after.value.empty());
  return {};
}

} // namespace

status adopt_deals(const step_context& c) {
  const bool is_listing_complete =
      c.chain.list_deals && std::ranges::count(c.found.warnings, "missing-deals", &warning::code) == 0;
  WEIR_CHECK(record_deal_providers(c));
  WEIR_CHECK(adopt_warm_sets(c));
  WEIR_CHECK(c.writer.for_each<piece>([&](const records::reader& state, const piece& p) {
    return adopt_deals_of_piece(c, state, p, is_listing_complete);
  }));
  return c.writer.for_each<piece>([&c](const records::reader&, const piece& p) { return roll_up_piece(c, p.cid); });
}

} // namespace weir::recovery

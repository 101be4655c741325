// Every live deal on chain gets exactly one record, which counts for the promise that paid for it. Otherwise the deal
// maker would buy that copy again.
#include "actors/recovery/rebuild/deal_adoption.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/judge.hpp"
#include "actors/model/deals/provider_rules.hpp"
#include "actors/model/deals/unrecorded_deals.hpp"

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

/// A recorded deal that the chain does not have.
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

bool has_record(const std::vector<deal>& known, const chain_deal& theirs) {
  return std::ranges::any_of(known, [&](const deal& d) { return d.id == theirs.id && is_good(d.state); });
}

class deal_adopter {
public:
  deal_adopter(const sources& chain, const deal_search& search, bool is_listing_complete, batch_writer& writer)
      : chain_{chain}, search_{search}, is_listing_complete_{is_listing_complete}, writer_{writer} {
    for (const auto& [id, d] : search.deals())
      if (is_live(d, chain)) {
        live_[{d.piece, d.padded_size}].push_back(&d);
        ++counts.unknown;
      }
  }

  status adopt_deals_of(const records::reader& state, const piece& p) {
    WEIR_TRY(const auto before, deals_of_piece(state, p.cid));
    const auto& live = live_[{p.cid, p.padded_size}];
    auto known = before;
    match_proposals(live, known);
    for (auto& ours : known)
      if (is_good(ours.state) && !ours.is_warm())
        update(ours);
    WEIR_CHECK(add_unrecorded(state, p, live, known));
    for (std::size_t i = 0; i < known.size(); ++i)
      writer_.batch().put(known[i], i < before.size() ? &before[i] : nullptr);
    for (const auto* theirs : live)
      providers.insert(theirs->provider);
    counts.recorded += live.size();
    counts.unknown -= live.size();
    counts.added += known.size() - before.size();
    return {};
  }

  adopted_deals counts;
  std::set<address> providers; ///< of the recorded deals

private:
  using live_deals = std::vector<const chain_deal*>;

  /// Empty for a deal that another client has paid.
  address client_of(const chain_deal& theirs) const {
    const auto found = search_.clients().find(theirs.client);
    return found == search_.clients().end() ? address{} : found->second;
  }

  /// Of several proposals with the same terms, the one that was not refused gets the deal.
  void match_proposals(const live_deals& live, std::vector<deal>& known) const {
    for (const bool good : {true, false})
      for (const auto* theirs : live) {
        const auto client = client_of(*theirs);
        if (client.empty() || has_record(known, *theirs))
          continue;
        const auto proposal = std::ranges::find_if(known, [&](const deal& d) {
          return (d.id == deal_id{} || !good) && is_good(d.state) == good && d.client == client
                 && same_deal(d, *theirs, {});
        });
        if (proposal != known.end())
          take_chain_state(chain_, *theirs, *proposal);
      }
  }

  void update(deal& ours) const {
    const auto theirs = search_.deals().find(ours.id);
    if (theirs != search_.deals().end() && same_deal(ours, theirs->second, {}))
      take_chain_state(chain_, theirs->second, ours);
    else
      settle_absent_deal(chain_, is_listing_complete_, ours);
  }

  status add_unrecorded(const records::reader& state, const piece& p, const live_deals& live,
                        std::vector<deal>& known) const {
    if (std::ranges::all_of(live, [&known](const chain_deal* theirs) { return has_record(known, *theirs); }))
      return {};
    WEIR_TRY(const auto own, contents_on_own_terms(state, p));
    for (const auto* theirs : live) {
      if (has_record(known, *theirs))
        continue;
      auto made = record_of_chain_deal(*theirs, client_of(*theirs), p, own, known, {chain_.head, chain_.time});
      made.uuid = deal_uuid{make_uuid()};
      take_chain_state(chain_, *theirs, made);
      known.push_back(std::move(made));
    }
    return {};
  }

  const sources& chain_;
  const deal_search& search_;
  bool is_listing_complete_;
  batch_writer& writer_;
  std::map<std::pair<cid, std::uint64_t>, live_deals> live_;
};

/// Reads need the providers' present addresses before the node has asked the chain for them.
status record_deal_providers(const std::set<address>& ids, provider_pool& providers, batch_writer& writer) {
  const auto state = writer.state();
  for (const auto& id : ids) {
    WEIR_CHECK(providers.add(id));
    WEIR_TRY(const auto known, state->find<provider>(id));
    auto record = known ? known->value : provider{};
    record.id = id;
    writer.batch().put(with_chain_entry(record, providers.entry_of(id)));
    WEIR_CHECK(writer.commit_if_full());
  }
  return writer.commit();
}

} // namespace

result<adopted_deals> adopt_deals(const sources& chain, const deal_search& search, bool is_listing_complete,
                                  provider_pool& providers, batch_writer& writer) {
  deal_adopter adopter{chain, search, is_listing_complete, writer};
  WEIR_CHECK(writer.for_each<piece>(
      [&adopter](const records::reader& state, const piece& p) { return adopter.adopt_deals_of(state, p); }));
  WEIR_CHECK(record_deal_providers(adopter.providers, providers, writer));
  return adopter.counts;
}

} // namespace weir::recovery

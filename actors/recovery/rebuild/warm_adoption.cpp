#include "actors/recovery/rebuild/warm_adoption.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/unrecorded_deals.hpp"
#include "actors/model/warm/account_rules.hpp"
#include "actors/model/warm/copies.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

std::optional<std::string> metadata_value(const warm::stored_set& listed, std::string_view key) {
  const auto found = std::ranges::find(listed.metadata, key, &warm::metadata_entry::key);
  return found == listed.metadata.end() ? std::nullopt : std::optional{found->value};
}

warm::set_record record_of_warm_set(const warm_adoption& c, const warm::stored_set& listed) {
  warm::set_record made;
  made.id = warm::word_text(listed.set.client_id);
  made.payer = listed.set.payer.to_filecoin();
  made.provider = listed.set.provider_account.to_filecoin();
  made.payee = listed.set.payee.to_filecoin();
  made.indexed = metadata_value(listed, warm::indexing_key).has_value();
  made.created_at = c.chain.head;
  made.data_set = listed.set.id;
  made.rail = listed.set.rail.u64().value_or(0);
  return made;
}

void take_warm_copy(const sources& chain, const listed_copy& theirs, deal& ours) {
  ours.warm.data_set = theirs.in->set.id;
  ours.warm.piece_id = theirs.stored.id;
  ours.warm.rented = true;
  if (ours.state >= deal_state::activated)
    return;
  ours.problem = {};
  ours.warm.covered_from = epoch{0}; // unknown until `warm::date_adopted_copies` has asked the chain
  reach(ours, deal_state::activated, chain.head, chain.time);
}

void end_absent_copy(const sources& chain, deal& ours) {
  const bool had_landed = ours.state >= deal_state::activated;
  if (!had_landed)
    ours.warm.data_set = ours.warm.piece_id = 0;
  ours.warm.rented = false;
  ours.problem = {errc::not_found, "The piece was not in its data set when the node was recovered."};
  reach(ours, had_landed ? deal_state::slashed : deal_state::failed, chain.head, chain.time);
}

status adopt_warm_sets(const warm_adoption& c) {
  for (const auto& listed : c.search.warm_sets()) {
    WEIR_CHECK(c.writer.commit());
    const auto state = c.writer.state();
    auto holder = listed.provider;
    holder.approved = true; // the node reads the approvals before it plans a copy
    WEIR_TRY(auto provider_change, warm::record_provider(*state, holder, error{errc::none}, c.chain.head));
    if (!provider_change.empty()) {
      auto changes = provider_change.take();
      changes.events.clear();
      WEIR_CHECK(c.writer.commit(std::move(changes)));
    }
    const auto made = record_of_warm_set(c, listed);
    WEIR_TRY(const auto known, state->find<warm::set_record>(made.id));
    auto set = known ? known->value : made;
    set.data_set = made.data_set;
    set.rail = made.rail;
    set.foreign = c.node_tag.empty() || node_tag_of(listed) != c.node_tag;
    c.writer.batch().put(set);
    WEIR_TRY(const auto account, state->find<warm::account_record>(warm::account_record::key));
    if (!account || account->value.payer != made.payer) {
      warm::account_record first;
      first.payer = made.payer;
      first.tag = c.node_tag;
      c.writer.batch().put(first);
    }
  }
  return c.writer.commit();
}

/// Brings the warm deals among `known` up to date. Returns new deals for the piece's copies that none of them explains.
result<std::vector<deal>> adopt_warm_copies(const warm_adoption& c, const piece& p, std::vector<deal>& known) {
  const auto listed = c.search.warm_copies().find(p.cid);
  auto unexplained = listed == c.search.warm_copies().end() ? std::vector<listed_copy>{} : listed->second;
  c.counts.recorded += unexplained.size();
  // A deal that knows its piece's id has the first claim. The others were on their way when the catalog was written.
  for (const bool knows_id : {true, false})
    for (auto& ours : known) {
      const bool is_settled = !is_good(ours.state) && !ours.warm.rented;
      if (!ours.is_warm() || is_settled || knows_id != (ours.state >= deal_state::activated))
        continue;
      const auto theirs = std::ranges::find_if(unexplained, [&](const listed_copy& copy) {
        return warm::word_text(copy.in->set.client_id) == ours.warm.set && copy.stored.piece == ours.warm.piece
               && (!knows_id || copy.stored.id == ours.warm.piece_id);
      });
      if (theirs != unexplained.end()) {
        take_warm_copy(c.chain, *theirs, ours);
        unexplained.erase(theirs);
      } else if (is_good(ours.state) && !c.search.has_warm_storage()) {
        return fail(errc::unsupported, "The catalog has warm copies, but the chain node does not serve the Ethereum "
                                       "API. Use a gateway, or set Fevm.EnableEthRPC = true in Lotus.");
      } else if (is_good(ours.state)) {
        end_absent_copy(c.chain, ours);
      }
    }
  std::vector<deal> added;
  // The piece was stored again after the catalog was written. Its copies are kept only if they have no deal.
  if (p.state == piece_state::retired && !p.catalog.exists())
    return added;
  for (const auto& theirs : unexplained) {
    WEIR_TRY(auto made, warm::make_copy(p, record_of_warm_set(c, *theirs.in), {}, deal_uuid{make_uuid()}, c.chain.head,
                                        c.chain.time));
    made.warm.piece = theirs.stored.piece;
    made.warm.size = theirs.size;
    made.warm.rent = warm::monthly_rent(c.search.warm_tib_price(), theirs.size);
    take_warm_copy(c.chain, theirs, made);
    added.push_back(std::move(made));
  }
  return added;
}

status adopt_warm_deals(const warm_adoption& c, const records::reader& state, const piece& p) {
  WEIR_TRY(const auto before, deals_of_piece(state, p.cid));
  auto known = before;
  WEIR_TRY(auto added, adopt_warm_copies(c, p, known));
  WEIR_TRY(const auto own, contents_on_own_terms(state, p));
  c.counts.added += added.size();
  for (auto& made : added) {
    if (const auto* promised = promise_of_deal(made, p, own, known)) {
      made.content = promised->id;
      made.round = promised->terms.round;
    }
    known.push_back(std::move(made));
  }
  for (std::size_t i = 0; i < known.size(); ++i)
    if (known[i].is_warm())
      c.writer.batch().put(known[i], i < before.size() ? &before[i] : nullptr);
  return {};
}

} // namespace

status adopt_warm_storage(const warm_adoption& c) {
  WEIR_CHECK(adopt_warm_sets(c));
  return c.writer.for_each<piece>(
      [&c](const records::reader& state, const piece& p) { return adopt_warm_deals(c, state, p); });
}

status adopt_warm_storage(const step_context& c) {
  adopted_deals counts;
  WEIR_CHECK(adopt_warm_storage(warm_adoption{c.chain, c.search, c.writer, c.node_tag, counts}));
  c.found.deals += counts.recorded;
  return {};
}

} // namespace weir::recovery

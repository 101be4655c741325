#include "actors/model/verdict/copy_inspector.hpp"

#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/verdict/unread_copies.hpp"
#include "actors/model/warm/tables.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace weir {

namespace {

epoch sooner_epoch(epoch a, epoch b) {
  return a == no_epoch || b == no_epoch ? std::max(a, b) : std::min(a, b);
}

/// How the deals of a content are renewed.
struct renewal_terms {
  epoch_delta renew_before = 0; ///< 0: they are not
  problem obstacle{};

  /// A shorter window than the deadline is the owner's choice, and is overdue when half of it has passed.
  epoch_delta deadline() const { return renew_before > renewal_deadline ? renewal_deadline : renew_before / 2; }
};

result<renewal_terms> renewal_terms_of(const records::reader& state, const content& c, const cid& piece_id) {
  if (!c.terms.own) {
    WEIR_TRY(const auto p, state.find<piece>(piece_id));
    return renewal_terms{deal_policy{}.renew_before, p ? p->value.problem : problem{}};
  }
  WEIR_TRY(const auto r, state.find<replication>(datasets::replication_of(c.terms.round)));
  if (r && r->value.single_deal)
    return renewal_terms{};
  if (r && r->value.state == replication_state::paused)
    return renewal_terms{c.terms.renew_before,
                         {errc::precondition, "The replication is paused. Resume it with `weir rep resume`."}};
  WEIR_TRY(const auto last, state.find<content_selection>(c.id));
  return renewal_terms{c.terms.renew_before,
                       last && last->value.round == c.terms.round ? last->value.problem : problem{}};
}

/// The deals that count for one part of a content.
struct part_deals {
  std::vector<deal> deals;
  epoch now = no_epoch;
  bool lacks_funds = false; ///< for the rent of warm copies

  template <class Predicate>
  std::size_t providers_with(Predicate matches) const {
    std::set<address> found;
    for (const auto& d : deals)
      if (matches(d))
        found.insert(d.provider);
    return found.size();
  }

  bool outlasts(const deal& d, epoch_delta margin) const {
    return grade(d).is_kept() && d.end - margin > now && !(d.is_warm() && lacks_funds);
  }

  problem renewal_problem(std::uint32_t copies, const renewal_terms& terms) const {
    const auto needed = std::min<std::size_t>(copies, providers_with(counts_as_copy));
    const auto planned = providers_with([&](const deal& d) { return outlasts(d, terms.renew_before); });
    const auto renewed =
        providers_with([&](const deal& d) { return counts_as_copy(d) && outlasts(d, terms.deadline()); });
    const bool is_blocked = planned < needed && blocks_renewal(terms.obstacle);
    if (renewed >= needed && !is_blocked)
      return {};
    if (lacks_funds)
      return {errc::insufficient_funds, "The funds of warm storage have run out, and the providers will delete the "
                                        "data. `weir warm` shows what to send, and where."};
    if (terms.renew_before == 0)
      return {errc::precondition, "Deals have reached their end, and renewal is off."};
    if (is_blocked)
      return {terms.obstacle.code,
              "The deals are about to end, and their renewal is blocked. " + terms.obstacle.message};
    return {errc::timeout, "The deals are about to end, and their renewal is overdue: too few new deals are active."};
  }

  bool relies_on_unread_copies(std::uint32_t copies, epoch at) const {
    return std::ranges::any_of(deals, [at](const deal& d) { return grade(d, at).has(doubt::unread); })
           && count_holders(deals, at, tolerated_by_verdict) < copies;
  }

  problem retrieval_problem() const {
    std::set<std::string> failing;
    for (const auto& d : deals)
      if (counts_as_copy(d) && grade(d).has(doubt::failed_check))
        failing.insert(filecoin::to_text(d.provider)
                       + (grade(d).has(doubt::wrong_bytes) ? " (returned wrong bytes)" : ""));
    std::string names;
    for (const auto& name : failing)
      names += (names.empty() ? "" : ", ") + name;
    return names.empty()
               ? problem{}
               : problem{errc::unreachable, "These providers failed the last retrieval check: " + names + "."};
  }
};

} // namespace

bool blocks_renewal(const problem& p) {
  constexpr std::array passing{errc::none,     errc::overloaded,  errc::timeout,     errc::cancelled,    errc::conflict,
                               errc::internal, errc::chain_error, errc::out_of_sync, errc::shutting_down};
  return std::ranges::find(passing, p.code) == passing.end();
}

result<epoch> warm_funds_deadline(const records::reader& state) {
  WEIR_TRY(const auto account, state.find<warm::account_record>(warm::account_record::key));
  if (!account || account->value.top_up_by == no_epoch)
    return no_epoch;
  const auto& funds = account->value;
  // `kept_until` counts fees that are only forecast, and those put no data at risk.
  const auto locked_until =
      funds.costs.lockup_epochs != 0 ? funds.top_up_by + funds.costs.lockup_epochs : funds.kept_until;
  return std::max(std::min(funds.top_up_by + 1, locked_until - renewal_deadline), epoch{0});
}

result<copy_outlook> copy_inspector::inspect_part(const content& c, const cid& piece_id, const cid& old_piece) const {
  copy_outlook found{.pieces = {piece_id}};
  if (!old_piece.empty() && old_piece != piece_id)
    found.pieces.push_back(old_piece);
  const auto& endangered = found.pieces.back();
  part_deals part{{}, now_};
  for (const auto& id : found.pieces) {
    WEIR_TRY(const auto all, copies_of_piece(state_, id));
    std::ranges::move(deals_for(c.terms.own ? c.id : content_id{}, all), std::back_inserter(part.deals));
  }
  const auto counted = tally(part.deals);
  found.is_sound = counted.sound >= counted.needed(c.copies);
  std::erase_if(part.deals, is_vault_copy); // they have no end, and need neither funds nor a chain
  if (part.now == no_epoch) {
    WEIR_TRY(const auto recorded, state_.find<piece_risk>(endangered));
    part.now = recorded ? recorded->value.at : no_epoch;
  }
  WEIR_TRY(auto terms, renewal_terms_of(state_, c, piece_id));
  if (endangered != piece_id && !lacks_money(terms.obstacle)) { // the old piece is renewed in place of a blocked one
    WEIR_TRY(terms, renewal_terms_of(state_, c, endangered));
  }
  for (const auto& d : part.deals) {
    if (!counts_as_copy(d))
      continue;
    found.has_copies = true;
    auto end = d.end;
    if (d.is_warm()) {
      WEIR_TRY(const auto account, state_.find<warm::account_record>(warm::account_record::key));
      WEIR_TRY(const auto deadline, warm_funds_deadline(state_));
      part.lacks_funds = deadline != no_epoch && deadline <= part.now;
      end = sooner_epoch(end == open_end ? no_epoch : end, account ? account->value.kept_until : no_epoch);
    }
    if (!grade(d, read_due_).has(doubt::unread))
      found.kept_until = std::max(found.kept_until, end);
    for (const auto change : {d.end - terms.renew_before, d.end - terms.deadline()})
      if (change > part.now && d.end != open_end)
        found.next_change = sooner_epoch(found.next_change, change);
  }
  if (auto why = part.renewal_problem(c.copies, terms); why.any())
    found.risks.push_back({risk_cause::renewal, std::move(why), endangered});
  if (auto why = part.retrieval_problem(); why.any() && !found.is_sound)
    found.risks.push_back({risk_cause::retrieval, std::move(why), endangered});
  if (part.relies_on_unread_copies(c.copies, read_due_))
    found.risks.push_back({risk_cause::unread, unread_copies_problem(), endangered});
  else
    found.is_provisional = part.relies_on_unread_copies(c.copies, now_);
  return found;
}

result<copy_outlook> copy_inspector::inspect(const content& c) {
  copy_outlook all;
  if (c.state == content_state::removed || c.state == content_state::failed)
    return all;
  WEIR_TRY(const auto places, places_of(state_, c.id));
  // A new deal often fails its first check, because the provider has not indexed the piece yet. That is no
  // risk while the content is local.
  const bool relies_on_copies =
      c.state == content_state::active || c.state == content_state::degraded || (!c.local && !c.terms.own);
  bool has_end = true;
  for (const auto& place : places.readable()) {
    const auto old_piece = has_old_place(places, place) ? places.old->piece : cid{};
    const std::tuple key{place.piece, old_piece, c.terms.own ? c.id : content_id{}, c.copies};
    if (!parts_.contains(key)) {
      if (parts_.size() == max_cached)
        parts_.clear();
      WEIR_TRY(auto inspected, inspect_part(c, place.piece, old_piece));
      parts_.emplace(key, std::move(inspected));
    }
    const auto& part = parts_.at(key);
    has_end = has_end && part.kept_until != no_epoch;
    all.kept_until = has_end ? sooner_epoch(all.kept_until, part.kept_until) : no_epoch;
    all.next_change = sooner_epoch(all.next_change, part.next_change);
    all.has_copies = all.has_copies || part.has_copies;
    all.is_provisional = all.is_provisional || part.is_provisional;
    all.is_sound = all.is_sound && part.is_sound;
    std::ranges::copy_if(part.risks, std::back_inserter(all.risks),
                         [&](const copy_risk& r) { return relies_on_copies || r.cause != risk_cause::retrieval; });
    all.pieces.insert(all.pieces.end(), part.pieces.begin(), part.pieces.end());
  }
  return all;
}

} // namespace weir

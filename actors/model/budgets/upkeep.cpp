#include "actors/model/budgets/upkeep.hpp"

#include "actors/model/budgets/budget.hpp"
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/providers/provider_choices.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/records/loose_contents.hpp"

#include <algorithm>
#include <set>

namespace weir::budgets {

namespace {

constexpr epoch_delta needs_lifetime = 120;
constexpr epoch_delta shares_lifetime = epochs_per_day;

token_amount average_price(const std::vector<deal>& deals, bool is_warm) {
  token_amount sum;
  std::uint64_t count = 0;
  for (const auto& d : deals)
    if (was_active_once(d) && d.is_warm() == is_warm) {
      sum = sum + (is_warm ? d.warm.rent : funds_of(d));
      ++count;
    }
  return sum.divided_by(std::max<std::uint64_t>(count, 1));
}

/// The price of one epoch at the dearest of the first providers that a selection would take.
result<token_amount> highest_epoch_price(const records::reader& state, const selection_request& wanted,
                                         const selection_limits& limits, epoch now) {
  std::vector<provider> known;
  WEIR_CHECK(state.each<provider>([&known](const stored<provider>& p) { known.push_back(p.value); }));
  token_amount ask;
  for (const auto& p : accounts::choose_unsuspended(state, wanted, known, limits, now).chosen)
    ask = std::max(ask, wanted.verified ? p.verified_price : p.price);
  return price_per_epoch(ask, wanted.padded_size);
}

/// Asks for one provider more than the copies, because one of them may refuse.
selection_request fallback_request(const piece& p, std::uint32_t copies, const deal_terms& terms) {
  return {p.cid, p.padded_size, copies + 1, {}, terms.verified, terms, {}, {}, {.is_upkeep = true}};
}

} // namespace

bool was_active_once(const deal& d) {
  return std::ranges::any_of(d.life, [](const moment& m) {
    const auto state = static_cast<deal_state>(m.state);
    return state == deal_state::activated || state == deal_state::active;
  });
}

std::uint32_t upkeep_deals(const deal_plan& plan, const std::vector<deal>& deals) {
  std::set<address> providers;
  for (const auto& d : deals)
    if (was_active_once(d))
      providers.insert(d.provider);
  const auto had = static_cast<std::uint32_t>(providers.size());
  return std::min(plan.wanted, had - std::min(had, plan.lasting));
}

result<bool> continues_old_piece(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto keys, records::loose_keys_of_piece(state, piece_id));
  for (const auto& [in, id, part] : keys) {
    WEIR_TRY(const auto old, state.find<placement>({id, old_part}));
    if (!old || part == old_part)
      continue;
    WEIR_TRY(const auto places, places_of(state, id));
    if (has_old_place(places, piece_id))
      return true;
  }
  return false;
}

template <class Kept>
upkeep_reserve::need upkeep_reserve::need_of(const Kept& kept, const std::vector<deal>& deals, bool is_warm,
                                             const deal_policy& policy, epoch now) {
  need n;
  n.is_warm = is_warm;
  n.price = average_price(deals, is_warm);
  const auto plan = plan_deals(kept, deals, policy, now);
  n.lasting = plan.lasting;
  n.due = upkeep_deals(plan, deals);
  n.lost = n.due - std::min(n.due, static_cast<std::uint32_t>(plan.renew.size()));
  if (is_warm || policy.renew_before == 0)
    return n;
  // If there are more deals than copies, only those that end last are renewed.
  auto last_end = now;
  for (const auto& d : deals)
    last_end = d.is_warm() ? last_end : std::max(last_end, d.end);
  auto final_plan = plan_deals(kept, deals, policy, last_end);
  const auto count = upkeep_deals(final_plan, deals);
  std::ranges::sort(final_plan.renew, std::ranges::greater{}, [](const deal& d) { return d.end.value; });
  for (const auto& d : final_plan.renew)
    if (const auto due = d.end - policy.renew_before; due > now && n.due + n.later.size() < count)
      n.later.push_back({due, may_be_paid(d, now) ? d.created_at : no_epoch});
  return n;
}

template <class Kept>
status upkeep_reserve::allow_for_refusal(const records::reader& state, const Kept& kept,
                                         const selection_request& wanted, std::vector<deal> deals,
                                         const deal_policy& policy, epoch now, need& n) {
  const auto is_settled = [](const deal& d) { return !is_good(d.state) || d.state >= deal_state::published; };
  const auto rest = std::ranges::partition(deals, is_settled);
  std::vector<deal> unpublished{rest.begin(), rest.end()};
  deals.erase(rest.begin(), rest.end());
  if (n.due == 0 && unpublished.empty())
    return {};
  const auto open = upkeep_deals(plan_deals(kept, deals, policy, now), deals);
  unpublished.resize(std::min<std::size_t>(unpublished.size(), open)); // the others are further copies
  std::ranges::transform(unpublished, std::back_inserter(unpublished_), &deal::uuid);
  if (open == 0 || n.is_warm) // all warm providers have one price
    return {};
  const offer_key key{wanted.padded_size, wanted.wanted, wanted.verified, wanted.terms.only, wanted.terms.max_price};
  if (!fallback_prices_.contains(key)) {
    WEIR_TRY(const auto price, highest_epoch_price(state, wanted, limits_, now));
    fallback_prices_[key] = price;
  }
  n.price = std::max(n.price, fallback_prices_[key] * token_amount{static_cast<std::uint64_t>(policy.duration)});
  for (const auto& d : unpublished)
    n.margin = n.margin + n.price - std::min(n.price, funds_of(d));
  return {};
}

/// A refusal returns the deal's price to the budgets and the escrow before its event arrives.
result<bool> upkeep_reserve::has_refused_deal(const records::reader& state) const {
  for (const auto& id : unpublished_) {
    WEIR_TRY(const auto d, state.find<deal>(id));
    if (!d || !is_good(d->value.state))
      return true;
  }
  return false;
}

status upkeep_reserve::add_needs(const records::reader& state, const piece& p, const deal_policy& policy, epoch now) {
  WEIR_TRY(const auto all, deals_of_piece(state, p.cid));
  const auto add = [&](const content_id& own, need n) {
    if (n.payer.empty())
      n.payer = default_payer_;
    if (n.due > 0 || !n.later.empty() || !n.margin.zero())
      needs_[{p.cid, own}] = std::move(n);
  };
  const auto shared = deals_for({}, all);
  auto of_piece = need_of(p, shared, p.providers.is_warm(), policy, now);
  WEIR_CHECK(allow_for_refusal(state, p, fallback_request(p, p.copies, terms_for(p.providers)), shared, policy, now,
                               of_piece));
  add({}, std::move(of_piece));
  WEIR_TRY(auto contents, contents_on_own_terms(state, p));
  for (auto& c : contents) {
    const auto deals = deals_for(c.id, all);
    // The terms of an FFS content are closed between its jobs. A job opens them for each renewal.
    if (c.terms.renew_before != 0 && datasets::replication_of(c.terms.round).empty())
      c.terms.open = c.terms.open || std::ranges::any_of(deals, [](const deal& d) { return is_good(d.state); });
    const auto own_policy = policy_for(c.terms, policy);
    auto n = need_of(c, deals, c.terms.warm, own_policy, now);
    WEIR_CHECK(allow_for_refusal(state, c, fallback_request(p, c.copies, c.terms), deals, own_policy, now, n));
    n.owner = c.owner;
    n.payer = c.terms.client;
    n.round = c.terms.round;
    add(c.id, std::move(n));
  }
  return {};
}

status upkeep_reserve::read_needs(const records::reader& state, const deal_policy& policy, epoch now) {
  read_at_ = no_epoch;
  needs_.clear();
  fallback_prices_.clear();
  unpublished_.clear();
  sums_.clear();
  std::erase_if(shares_, [now](const auto& known) { return now - known.second.read_at >= shares_lifetime; });
  WEIR_CHECK(state.each<wallet_address>([this](const stored<wallet_address>& w) {
    if (w.value.is_default && w.value.instance.value.empty())
      default_payer_ = w.value.addr;
  }));
  status added;
  WEIR_CHECK(state.each<piece>([&](const stored<piece>& p) {
    if (p.value.state != piece_state::retired)
      added = add_needs(state, p.value, policy, now);
    return added.ok();
  }));
  if (!added)
    return added;
  read_at_ = now;
  return {};
}

std::vector<std::uint32_t> upkeep_reserve::copies_in(const budget_scope& scope, const promise_key& key,
                                                     const need& n) const {
  using enum budget_scope::kind;
  std::vector<std::uint32_t> copies;
  const auto add_due = [&](std::uint32_t count) {
    for (std::uint32_t i = 1; i <= count; ++i)
      copies.push_back(n.lasting + i);
  };
  if (scope.limits == live_deals || scope.limits == rent) { // a lost copy keeps its place until it is replaced
    add_due(scope.limits == rent ? (n.is_warm ? n.due : 0) : (n.round == scope.name ? n.lost : 0));
    return copies;
  }
  if (n.is_warm || (scope.limits == lifetime && key.own.value.empty()))
    return copies;
  if (const auto held = obstacles_.find(key);
      held == obstacles_.end()
      || (held->second == obstacle::own_limit && !scope.name.empty() && scope.limits != wallet))
    add_due(n.due);
  for (std::uint32_t i = 0; i < n.later.size(); ++i) {
    const auto& [due, paid_at] = n.later[i];
    // The price of the old deal counts now, and leaves the window in time to make room for its renewal.
    const bool has_room = scope.limits == window && paid_at != no_epoch && read_at_ - paid_at < scope.period
                          && due - paid_at >= scope.period;
    if (due - read_at_ <= scope.period && !has_room)
      copies.push_back(i + 1);
  }
  return copies;
}

result<token_amount> upkeep_reserve::amount_in(const records::reader& state, const budget_scope& scope,
                                               const promise_key& key, const need& n) {
  const auto copies = copies_in(scope, key, n);
  const bool has_margin = scope.limits != budget_scope::kind::rent && !n.margin.zero();
  if (scope.limits == budget_scope::kind::live_deals || (copies.empty() && !has_margin))
    return token_amount{copies.size()};
  const auto whole = n.price * token_amount{copies.size()} + n.margin;
  if (scope.limits == budget_scope::kind::wallet)
    return filecoin::to_text(n.payer) == scope.name ? whole : token_amount{};
  if (scope.name.empty() || !key.own.value.empty())
    return scope.name.empty() || scope.name == n.owner.value ? whole : token_amount{};
  auto& known = shares_[key.piece];
  if (const auto last = copies.empty() ? 1 : std::ranges::max(copies);
      known.by_copy.size() < last || known.price != n.price) {
    WEIR_TRY(const auto shares, piece_shares::load(state, key.piece, {}, false));
    known = {read_at_, {}, n.price};
    for (std::uint32_t copy = 1; copy <= std::max(last, n.lasting + n.due); ++copy)
      known.by_copy.push_back(shares.divide(n.price, copy));
  }
  auto sum = known.by_copy[0].contains(owner_id{scope.name}) ? n.margin : token_amount{};
  for (const auto copy : copies)
    if (const auto share = known.by_copy[copy - 1].find(owner_id{scope.name}); share != known.by_copy[copy - 1].end())
      sum = sum + share->second;
  return sum;
}

result<token_amount> upkeep_reserve::kept_free(const records::reader& state, const deal_policy& policy, epoch now,
                                               const budget_scope& scope, const promise_key& except) {
  WEIR_TRY(const bool is_outdated, has_refused_deal(state));
  if (is_outdated || read_at_ == no_epoch || now - read_at_ >= needs_lifetime)
    WEIR_CHECK(read_needs(state, policy, now));
  if (!sums_.contains(scope)) {
    token_amount all;
    for (const auto& [key, n] : needs_) {
      WEIR_TRY(const auto amount, amount_in(state, scope, key, n));
      all = all + amount;
    }
    sums_[scope] = all;
  }
  auto sum = sums_[scope];
  if (const auto own = needs_.find(except); own != needs_.end()) {
    WEIR_TRY(const auto amount, amount_in(state, scope, except, own->second));
    sum = sum - amount;
  }
  for (const auto& [key, amounts] : refused_)
    if (const auto found = amounts.find(owner_id{scope.name});
        scope.limits == budget_scope::kind::window && found != amounts.end() && key != except && !needs_.contains(key))
      sum = sum + found->second;
  return sum;
}

void upkeep_reserve::set_obstacle(const promise_key& key, obstacle why) {
  if (const auto [known, is_new] = obstacles_.emplace(key, why); is_new || std::exchange(known->second, why) != why)
    sums_.clear();
  if (why == obstacle::providers)
    refused_.erase(key);
}

void upkeep_reserve::set_refused(const promise_key& key, const owner_id& account, const token_amount& price) {
  refused_[key][account] = price;
}

void upkeep_reserve::clear_obstacle(const promise_key& key) {
  refused_.erase(key);
  if (obstacles_.erase(key) != 0)
    sums_.clear();
}

} // namespace weir::budgets

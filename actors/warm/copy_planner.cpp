#include "actors/warm/copy_planner.hpp"

#include "actors/deals/budget/piece_shares.hpp"
#include "actors/deals/budget/tables.hpp"
#include "actors/deals/records/deal_records.hpp"
#include "actors/encryption/encryption_rules.hpp"
#include "actors/providers/provider_choices.hpp"
#include "actors/warm/records/copies.hpp"
#include "actors/warm/records/payer.hpp"
#include "storage/ethereum/text.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

/// The rent of this many epochs must be available too, because it accrues while the copies are being added.
constexpr std::uint64_t rent_margin = epochs_per_day;
/// A provider whose set was ended for missing proofs gets no new one for this long.
constexpr epoch_delta avoid_after_silence = 30 * epochs_per_day;

class copy_planner {
public:
  copy_planner(const records::reader& state, const plan_copies& request, const planning_facts& facts)
      : state_{state}, request_{request}, facts_{facts} {}

  result<copy_plan> run() {
    WEIR_CHECK(state_.each<set_record>([this](const stored<set_record>& s) { sets_.push_back(s.value); }));
    WEIR_TRY(wants_indexing_, may_be_indexed());
    WEIR_CHECK(choose_providers());
    if (plan_.answer.chosen.empty())
      return std::move(plan_);
    WEIR_CHECK(make_intents());
    WEIR_CHECK(keep_to_budgets());
    WEIR_CHECK(keep_to_funds());
    return std::move(plan_);
  }

private:
  /// Indexing publishes every block of the piece, so all its contents must be public now.
  result<bool> may_be_indexed() const {
    if (!request_.what.providers.ipfs_indexing || request_.what.encrypted)
      return false;
    WEIR_TRY(const auto keys, state_.keys<records::piece_contents>(request_.what.cid));
    for (const auto& key : keys) {
      WEIR_TRY(const auto found, state_.find<content>(std::get<1>(key)));
      if (!found || found->value.state == content_state::removed)
        continue;
      WEIR_TRY(const bool is_public, is_public_content(state_, found->value));
      if (!is_public)
        return false;
    }
    return true;
  }

  /// Why the provider cannot take this piece, for reasons that only Warm Storage has.
  problem objection_to(const provider& p) const {
    if (wants_indexing_ && !p.indexes_ipfs)
      return {errc::unsupported, "The provider does not offer IPFS indexing."};
    const auto is_silent = [&](const set_record& s) {
      if (s.provider != p.id || s.unproven_since == no_epoch)
        return false;
      if (s.is_open())
        return s.pieces != 0;
      const auto left_at = s.closed_at != no_epoch ? s.closed_at : s.end;
      return s.unproven_since < left_at && facts_.now - left_at < avoid_after_silence;
    };
    if (std::ranges::any_of(sets_, is_silent))
      return {errc::chain_error, "The provider has missed the last proof of its data set."};
    return {};
  }

  status choose_providers() {
    std::vector<provider> known;
    WEIR_CHECK(state_.each<provider>([&](stored<provider> p) {
      if (!p.value.is_warm())
        return;
      if (const auto why = objection_to(p.value); why.any()) {
        p.value.reachable = false;
        p.value.problem = why;
      }
      known.push_back(std::move(p.value));
    }));
    auto wanted = request_.wanted;
    for (const auto& s : sets_) // each further set has its own monthly fee
      if (s.is_open() && s.data_set != 0 && s.indexed == wants_indexing_)
        wanted.terms.trusted.push_back(s.provider);
    plan_.answer = accounts::choose_unsuspended(state_, std::move(wanted), known, facts_.limits, facts_.now);
    return {};
  }

  set_record set_for(const provider& p) {
    for (const auto& s : sets_)
      if (s.provider == p.id && s.payer == facts_.account.payer && s.is_open() && s.indexed == wants_indexing_)
        return s;
    std::array<std::uint8_t, 12> random{};
    facts_.world.random(random);
    random[0] |= 1U; // the id has no leading zero byte
    set_record made;
    made.id = to_hex(random);
    made.payer = facts_.account.payer;
    made.provider = p.id;
    made.payee = p.owner;
    made.indexed = wants_indexing_;
    made.created_at = facts_.now;
    plan_.new_sets.push_back(made);
    return made;
  }

  status make_intents() {
    WEIR_TRY(const auto present, deals_of_piece(state_, request_.what.cid));
    for (const auto& to : plan_.answer.chosen) {
      WEIR_TRY(auto intent, make_copy(request_.what, set_for(to), facts_.prices.per_tib_month,
                                      deal_uuid{facts_.world.uuid()}, facts_.now, facts_.world.wall()));
      intent.content = request_.own;
      intent.round = request_.wanted.terms.round;
      intent.warm.nonce = nonce_for(intent, present);
      plan_.intents.push_back(std::move(intent));
    }
    return {};
  }

  void keep_first(std::size_t count, error why) {
    for (; plan_.intents.size() > count; plan_.intents.pop_back(), plan_.answer.chosen.pop_back())
      plan_.answer.rejections.push_back(
          {plan_.answer.chosen.back().id, why.code, "The copy would exceed a budget or the funds.", {}, {}});
    plan_.shortage = std::move(why);
  }

  /// Whether the set's own fee is paid already.
  bool is_rented(const std::string& set_id) const {
    const auto found = std::ranges::find(sets_, set_id, &set_record::id);
    return found != sets_.end() && found->data_set != 0;
  }

  /// The problem of a shared piece is shown to all its owners, so it names none of them.
  error over_budget(const owner_id& owner, const token_amount& limit) const {
    if (owner.value.empty())
      return fail(errc::over_budget, "The missing warm copies would exceed the node's budget of " + usdfc_text(limit)
                                         + " a month. Raise it with `weir warm budget`.");
    return fail(
        errc::over_budget,
        "The missing warm copies would exceed the rent budget of an owner of this data. The operator can set it "
        "with `weir warm budget AMOUNT --owner "
            + (request_.own.value.empty() ? "OWNER" : owner.value) + "`.");
  }

  /// A repair is always allowed. New copies leave room for the repairs of other pieces, so that those fit.
  status keep_to_budgets() {
    WEIR_TRY(const auto shares, budgets::piece_shares::load(state_, request_.what.cid, request_.own, false));
    auto owners = shares.divide(plan_.intents[0].warm.rent, 1);
    owners[{}];
    std::map<owner_id, token_amount> limits;
    for (const auto& [owner, share] : owners) {
      WEIR_TRY(const auto limit, rent_limit_of(state_, owner, facts_.is_warm_node));
      if (limit)
        limits[owner] = *limit;
    }
    if (limits.empty())
      return {};
    WEIR_TRY(auto used, rent_in_use(state_, facts_.prices.per_set_month, limits.size() > limits.count({})));
    for (const auto& [owner, rent] : request_.kept_free)
      used[owner] = used[owner] + rent;
    for (std::uint32_t i = 0; i < plan_.intents.size(); ++i) {
      const auto& copy = plan_.intents[i].warm;
      auto charges = shares.divide(copy.rent, request_.lasting + i + 1);
      charges[{}] = is_rented(copy.set) ? copy.rent : copy.rent + facts_.prices.per_set_month;
      std::set<owner_id> exceeded;
      for (const auto& [owner, charge] : charges) {
        used[owner] = used[owner] + charge;
        if (limits.contains(owner) && i >= request_.repairs && (used[owner] > limits[owner] || limits[owner].zero()))
          exceeded.insert(owner);
      }
      if (exceeded.empty())
        continue;
      const auto first = *exceeded.begin();
      if (!first.value.empty() && shares.is_needed_by_others(exceeded, request_.lasting + i + 1))
        plan_.over_budget = std::move(exceeded);
      keep_first(i, over_budget(first, limits[first]));
      break;
    }
    return {};
  }

  struct demand {
    token_amount rent, once;
    std::set<std::string> sets;
  };

  void add_demand(demand& sum, const warm_copy& copy) const {
    const auto& prices = facts_.prices;
    sum.rent = sum.rent + copy.rent;
    sum.once = sum.once + prices.add_fee + prices.add_fee_per_piece;
    if (!is_rented(copy.set) && sum.sets.insert(copy.set).second) {
      sum.rent = sum.rent + prices.per_set_month;
      sum.once = sum.once + prices.reserve;
    }
  }

  error check_funds(const demand& sum) const {
    const auto& account = facts_.account;
    const auto lockup = static_cast<std::uint64_t>(facts_.prices.lockup_epochs);
    const auto locked = sum.once + (sum.rent * token_amount{lockup}).divided_by(epochs_per_month);
    const auto needed = locked + ((sum.rent + account.rent) * token_amount{rent_margin}).divided_by(epochs_per_month);
    if (account.is_in_debt(facts_.now) || account.available < needed) {
      const auto payer = ethereum::address_text(eth_address::from_filecoin(account.payer).value_or({}));
      return fail(errc::insufficient_funds, "The warm copies need " + rounded_usdfc_text(needed)
                                                + " of free funds. Send USDFC and a little FIL to " + payer
                                                + ", and run `weir wallet deposit 10USDFC`.");
    }
    if (account.rent_allowance < sum.rent || account.lockup_allowance < locked)
      return fail(errc::insufficient_funds, "The allowance of the warm storage service is used up. Any deposit renews "
                                            "it, also `weir wallet deposit 0USDFC`.");
    return fail(errc::none);
  }

  /// The account may have been read before the newest copies reached the chain, so those count as well.
  status keep_to_funds() {
    demand sum;
    WEIR_CHECK(state_.each<deal>([&](const stored<deal>& row) {
      const auto& d = row.value;
      if (!d.is_warm() || !is_good(d.state))
        return;
      const auto published =
          std::ranges::find(d.life, static_cast<std::uint8_t>(deal_state::published), &moment::state);
      if (d.state < deal_state::published || (published != d.life.end() && published->at > facts_.account.read_at))
        add_demand(sum, d.warm);
      else if (!is_rented(d.warm.set))
        sum.sets.insert(d.warm.set);
    }));
    for (std::size_t i = 0; i < plan_.intents.size(); ++i) {
      add_demand(sum, plan_.intents[i].warm);
      if (auto why = check_funds(sum); why.code != errc::none) {
        for (auto rest = i + 1; rest < plan_.intents.size(); ++rest)
          add_demand(sum, plan_.intents[rest].warm);
        keep_first(i, check_funds(sum));
      }
    }
    return {};
  }

  const records::reader& state_;
  const plan_copies& request_;
  const planning_facts& facts_;
  std::vector<set_record> sets_;
  bool wants_indexing_ = false;
  copy_plan plan_;
};

} // namespace

result<copy_plan> make_plan(const records::reader& state, const plan_copies& request, const planning_facts& facts) {
  return copy_planner{state, request, facts}.run();
}

result<std::optional<token_amount>> rent_limit_of(const records::reader& state, const owner_id& owner,
                                                  bool is_warm_node) {
  using limit = std::optional<token_amount>;
  WEIR_TRY(const auto budget, state.find<rent_budget>(budget_key(owner)));
  if (budget || owner.value.empty())
    return budget ? limit{budget->value.limit} : limit{};
  WEIR_TRY(const auto in_fil, state.find<budgets::user_budget>(owner));
  WEIR_TRY(const auto tenant, state.find<ffs::instance>(ffs::instance_of(owner)));
  const bool is_limited = in_fil || (tenant && (!is_warm_node || !tenant->value.limits.spend.zero()));
  return is_limited ? limit{token_amount{}} : limit{};
}

result<std::map<owner_id, token_amount>> rent_in_use(const records::reader& state, const token_amount& set_price,
                                                     bool by_owner) {
  std::map<std::pair<cid, content_id>, std::vector<token_amount>> rents;
  std::set<std::string> sets;
  token_amount total;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& row) {
    const auto& d = row.value;
    if (!d.is_warm() || !is_good(d.state) || d.written_off)
      return;
    total = total + (sets.insert(d.warm.set).second ? d.warm.rent + set_price : d.warm.rent);
    if (by_owner)
      rents[{d.piece, d.content}].push_back(d.warm.rent);
  }));
  std::map<owner_id, token_amount> used;
  for (const auto& [of, copies] : rents) {
    WEIR_TRY(const auto shares, budgets::piece_shares::load(state, of.first, of.second, false));
    for (std::uint32_t i = 0; i < copies.size(); ++i)
      for (const auto& [owner, share] : shares.divide(copies[i], i + 1))
        used[owner] = used[owner] + share;
  }
  used[{}] = total;
  return used;
}

} // namespace weir::warm

#include "actors/filecoin/warm/copy_planner.hpp"

#include "actors/filecoin/warm/ending_rent.hpp"
#include "actors/filecoin/warm/set_chooser.hpp"
#include "actors/model/budgets/ordered_pieces.hpp"
#include "actors/model/budgets/owner_budget_problem.hpp"
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/catalog/part_chain.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/payer.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

/// While a deletion or a repacking waits to lower the rent, the catalog's own pieces get this many copies beyond the
/// node's budget in any such period. That wait can last, and every run can cause a piece, so they need a limit.
constexpr std::size_t max_extra_catalog_copies = 4;
constexpr epoch_delta extra_catalog_period = 14 * epochs_per_day;

token_amount amount_of(const budgets::owner_amounts& amounts, const owner_id& owner) {
  const auto found = amounts.find(owner);
  return found == amounts.end() ? token_amount{} : found->second;
}

/// A part of the catalog only travels with the owners' data, so it takes no share of what they cause.
budgets::owner_amounts divide_among_owners(const budgets::piece_shares& shares, const token_amount& amount,
                                           std::uint32_t copy) {
  auto divided = shares.divide(amount, copy);
  if (const auto of_catalog = divided.extract(recovery::catalog_owner))
    for (auto& [owner, share] : divided)
      share = share + of_catalog.mapped().divided_by(divided.size());
  return divided;
}

/// The fees of an FFS instance are recorded even without a budget, because its spending shows them.
bool is_tenant(const owner_id& owner) {
  return !ffs::instance_of(owner).value.empty();
}

class copy_planner {
public:
  copy_planner(const records::reader& state, const plan_copies& request, const planning_facts& facts, set_chooser sets)
      : state_{state}, request_{request}, facts_{facts}, sets_{std::move(sets)} {}

  result<copy_plan> run() {
    WEIR_TRY(wants_indexing_, sets_.may_be_indexed(request_.what));
    auto wanted = request_.wanted;
    wanted.trials.is_upkeep = request_.repairs > 0;
    plan_.answer = sets_.choose(std::move(wanted), wants_indexing_);
    if (plan_.answer.chosen.empty())
      return std::move(plan_);
    WEIR_CHECK(make_intents());
    WEIR_TRY(repairs_, count_repairs());
    WEIR_TRY(replaced_, replaced_copies(state_, request_.what.cid));
    WEIR_TRY(is_catalog_, recovery::holds_only_a_marker(state_, request_.what));
    WEIR_CHECK(keep_to_budgets());
    WEIR_CHECK(keep_to_funds());
    return std::move(plan_);
  }

private:
  set_record set_for(const provider& p) {
    if (const auto* open = sets_.find_set(p.id, wants_indexing_))
      return *open;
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
      WEIR_TRY(auto intent,
               sets_.make_intent(request_.what, request_.own, request_.wanted.terms.round, set_for(to), present));
      plan_.intents.push_back(std::move(intent));
    }
    return {};
  }

  void keep_first(std::size_t count, error why) {
    for (; plan_.intents.size() > count; plan_.intents.pop_back(), plan_.answer.chosen.pop_back())
      plan_.answer.rejections.push_back(
          {plan_.answer.chosen.back().id, why.code, "The copy would exceed a budget or the funds.", {}, {}});
    std::erase_if(plan_.charges, [this](const fee_charge& charge) {
      return std::ranges::find(plan_.intents, charge.deal, &deal::uuid) == plan_.intents.end();
    });
    plan_.shortage = std::move(why);
  }

  /// The problem of a shared piece is shown to all its owners, so it names none of them.
  error over_budget(const owner_id& owner, const token_amount& limit) const {
    if (owner.value.empty())
      return fail(errc::over_budget, "The missing warm copies would exceed the node's budget of " + usdfc_text(limit)
                                         + " a month for rent and fees. Raise it with `weir warm budget`.");
    return fail(errc::over_budget, std::string{"The missing warm copies would exceed "} + budgets::rent_budget_words
                                       + ", which fees count against too. The operator can set it "
                                         "with `weir warm budget AMOUNT --owner "
                                       + (request_.own.value.empty() ? "OWNER" : owner.value) + "`.");
  }

  /// What one more copy adds to the budgets.
  struct copy_cost {
    token_amount of_node, owner_rent, owner_fees;
  };

  /// Adds the copy's set to `usage`. The successor of a full set is not caused by the owner who happens to come next.
  copy_cost cost_of(const deal& copy, budget_usage& usage, bool are_all_limited) const {
    const auto& prices = facts_.prices;
    copy_cost cost{copy.warm.rent + addition_fees(prices, 1), copy.warm.rent, owner_fees_per_copy(prices)};
    if (!usage.rented_sets.insert(copy.warm.set).second)
      return cost;
    const auto creation = facts_.balances.contains(copy.warm.set) ? token_amount{} : prices.create_fee;
    cost.of_node = cost.of_node + prices.per_set_month + creation;
    if (++usage.open_sets > default_warm_copies && are_all_limited)
      cost.owner_rent = cost.owner_rent + prices.per_set_month;
    const auto is_full = [&copy](const set_record& s) { return s.provider == copy.provider && !s.takes_pieces(); };
    if (std::ranges::none_of(sets_.open_sets(), is_full))
      cost.owner_fees = cost.owner_fees + creation;
    return cost;
  }

  /// A copy that was released as unneeded is not repaired but bought again. Otherwise an owner could pass the budget by
  /// removing and adding the same data.
  result<std::uint32_t> count_repairs() const {
    WEIR_TRY(const auto all, deals_of_piece(state_, request_.what.cid));
    const auto deals = deals_for(request_.own, all);
    const auto was_released = [](const deal& d) {
      return d.state == deal_state::expired && d.problem.code == errc::cancelled && !grade(d).has(doubt::written_off);
    };
    auto last_release = no_epoch;
    for (const auto& d : deals)
      if (was_released(d))
        last_release = std::max(last_release, d.end);
    if (last_release == no_epoch)
      return request_.repairs;
    std::set<address> holders;
    for (const auto& d : deals)
      if (!was_released(d) && d.end >= last_release && (!d.is_warm() || d.warm.data_set != 0))
        holders.insert(d.provider);
    const auto had = static_cast<std::uint32_t>(holders.size());
    return std::min(request_.repairs, had - std::min(had, request_.lasting));
  }

  /// Of the node and of the piece's owners.
  result<budgets::owner_amounts> limits_of(const budgets::piece_shares& shares) const {
    auto owners = shares.divide({}, 1);
    owners[{}];
    budgets::owner_amounts limits;
    for (const auto& [owner, share] : owners) {
      WEIR_TRY(const auto limit, rent_limit_of(state_, owner, facts_.is_warm_node));
      if (limit)
        limits[owner] = *limit;
    }
    return limits;
  }

  /// Whether the intent at `index` replaces a copy of all the owner's data in the piece, after a loss or a repacking.
  bool is_replacement(std::uint32_t index, const owner_id& owner) const {
    const auto had = replaced_.find(owner);
    return index < repairs_ || (had != replaced_.end() && request_.lasting + index < had->second);
  }

  result<bool> fits_later(const rent_change_test& fits) const {
    return fits_after_rent_ends(state_, request_.what.cid, facts_.prices, facts_.world.wall(), fits);
  }

  struct budget_check {
    std::uint32_t allowed = 0;   ///< the number of intents that fit
    budgets::owner_set exceeded; ///< by the next one
    std::vector<fee_charge> charges;
  };

  /// A replacement is always allowed, and its fees count only for the node. New copies leave room for the repairs of
  /// other pieces, so that those fit.
  budget_check check_budgets(const budgets::piece_shares& shares, const budgets::owner_amounts& limits,
                             budget_usage usage, const rent_change& change) const {
    auto& used = usage.used;
    for (const auto& [owner, limit] : limits)
      used[owner] = used[owner] + amount_of(request_.kept_free, owner) + amount_of(change.awaited, owner)
                    - amount_of(change.ending, owner);
    const auto is_limited = [&](const auto& share) { return limits.contains(share.first); };
    budget_check check;
    for (const auto& intent : plan_.intents) {
      const auto number = request_.lasting + check.allowed + 1;
      const auto cost =
          cost_of(intent, usage, std::ranges::all_of(divide_among_owners(shares, {}, number), is_limited));
      const auto paid =
          is_paid_in_advance_ && number <= default_warm_copies ? owner_fees_per_copy(facts_.prices) : token_amount{};
      auto rents = shares.divide(cost.owner_rent, number),
           fees = divide_among_owners(shares, cost.owner_fees - paid, number);
      rents[{}] = cost.of_node;
      fees[{}] = {};
      for (const auto& [owner, rent] : rents) {
        used[owner] = used[owner] + rent;
        if ((!limits.contains(owner) && !is_tenant(owner)) || is_replacement(check.allowed, owner))
          continue;
        used[owner] = used[owner] + fees[owner];
        if (!fees[owner].zero())
          check.charges.push_back({owner, intent.uuid, facts_.now, fees[owner]});
        if (limits.contains(owner) && (used[owner] > limits.at(owner) || limits.at(owner).zero()))
          check.exceeded.insert(owner);
      }
      if (!check.exceeded.empty())
        break;
      ++check.allowed;
    }
    return check;
  }

  /// Such a copy starts the rent of no set. Its charge records that it went beyond the budget.
  status allow_extra_catalog_copies(const budget_usage& usage, budget_check& check) const {
    WEIR_TRY(const bool is_needed, check.exceeded.empty() ? result<bool>{false} : has_ending_rent(state_));
    if (!is_needed)
      return {};
    std::size_t made = 0;
    const auto count = [&](const stored<fee_charge>& row) {
      const auto copy = state_.get<deal>(row.value.deal);
      if (facts_.now - row.value.at < extra_catalog_period && copy && may_have_cost_fees(copy->value))
        ++made;
    };
    WEIR_CHECK(state_.each<fee_charge>(count, {records::encode_prefix(recovery::catalog_owner), {}}));
    for (; check.allowed < plan_.intents.size() && made < max_extra_catalog_copies; ++check.allowed, ++made) {
      const auto& intent = plan_.intents[check.allowed];
      if (!usage.rented_sets.contains(intent.warm.set))
        break;
      check.charges.push_back({recovery::catalog_owner, intent.uuid, facts_.now, owner_fees_per_copy(facts_.prices)});
    }
    return {};
  }

  status keep_to_budgets() {
    WEIR_TRY(const auto shares, budgets::piece_shares::load(state_, request_.what.cid, request_.own, false));
    WEIR_TRY(const auto limits, limits_of(shares));
    if (limits.empty()
        && std::ranges::none_of(shares.divide({}, 1), [](auto& share) { return is_tenant(share.first); }))
      return {};
    WEIR_TRY(is_paid_in_advance_, is_paid_in_advance(state_, request_.what, shares));
    WEIR_TRY(const auto usage, read_budget_usage(state_, facts_.prices, facts_.now, limits.size() > limits.count({})));
    auto check = check_budgets(shares, limits, usage, {});
    if (is_catalog_ && !amount_of(limits, {}).zero()) {
      WEIR_CHECK(allow_extra_catalog_copies(usage, check));
    } else if (!check.exceeded.empty()) {
      budget_check later;
      const auto fits = [&](const rent_change& change) {
        later = check_budgets(shares, limits, usage, change);
        return later.exceeded.empty();
      };
      WEIR_TRY(const bool is_allowed, fits_later(fits));
      if (is_allowed)
        check = std::move(later);
    }
    plan_.charges = std::move(check.charges);
    if (check.allowed == plan_.intents.size())
      return {};
    const auto first = *check.exceeded.begin();
    if (!first.value.empty() && shares.is_needed_by_others(check.exceeded, request_.lasting + check.allowed + 1))
      plan_.over_budget = std::move(check.exceeded);
    keep_first(check.allowed, over_budget(first, limits.at(first)));
    return {};
  }

  static void add_to(set_additions& additions, const deal& copy) {
    ++additions[copy.warm.set].pieces;
    additions[copy.warm.set].size += copy.warm.size;
  }

  struct funds_check {
    std::uint32_t allowed = 0;
    status covered; ///< for all intents
  };

  funds_check check_funds(set_additions additions, bool has_stored_data, const rent_change& change) const {
    const upkeep_funds upkeep{amount_of(request_.kept_free, {}), amount_of(change.ending, {}),
                              amount_of(change.awaited, {})};
    funds_check check;
    for (std::uint32_t i = 0; i < plan_.intents.size(); ++i) {
      add_to(additions, plan_.intents[i]);
      const bool is_upkeep = is_catalog_ || is_replacement(i, {});
      check.covered = has_stored_data && !is_upkeep ? check_additions(facts_, additions, facts_.now, upkeep)
                                                    : check_additions(facts_, additions, facts_.now);
      check.allowed += check.covered ? 1U : 0U;
    }
    return check;
  }

  /// The account may have been read before the newest copies reached the chain, so those count as well.
  status keep_to_funds() {
    set_additions pending;
    bool has_stored_data = !amount_of(request_.kept_free, {}).zero();
    WEIR_CHECK(state_.each<deal>([&](const stored<deal>& row) {
      const auto& d = row.value;
      if (!d.is_warm() || !is_good(d.state))
        return;
      has_stored_data = has_stored_data || d.piece != request_.what.cid || d.state == deal_state::active;
      const auto published =
          std::ranges::find(d.life, static_cast<std::uint8_t>(deal_state::published), &moment::state);
      if (d.state < deal_state::published || (published != d.life.end() && published->at > facts_.account.read_at))
        add_to(pending, d);
    }));
    const auto check = check_funds(pending, has_stored_data, {});
    if (check.covered)
      return {};
    const auto fits = [&](const rent_change& change) {
      return check_funds(pending, has_stored_data, change).covered.ok();
    };
    WEIR_TRY(const bool is_allowed, fits_later(fits));
    if (!is_allowed)
      keep_first(check.allowed, check.covered.error());
    return {};
  }

  const records::reader& state_;
  const plan_copies& request_;
  const planning_facts& facts_;
  set_chooser sets_;
  bool wants_indexing_ = false;
  bool is_catalog_ = false; ///< the piece holds only a part of the catalog
  bool is_paid_in_advance_ = false;
  std::uint32_t repairs_ = 0;
  std::map<owner_id, std::uint32_t> replaced_;
  copy_plan plan_;
};

} // namespace

result<copy_plan> make_plan(const records::reader& state, const plan_copies& request, const planning_facts& facts) {
  WEIR_TRY(auto sets, set_chooser::load(state, facts));
  return copy_planner{state, request, facts, std::move(sets)}.run();
}

} // namespace weir::warm

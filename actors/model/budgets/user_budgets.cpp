#include "actors/model/budgets/user_budgets.hpp"

#include "actors/model/budgets/budget.hpp"
#include "actors/model/budgets/owner_budget_problem.hpp"

namespace weir::budgets {

namespace {

constexpr epoch_delta charge_interval = 120; ///< an hour

/// Earlier deals are summed for each hour, which bounds the transaction.
status charge_earlier_deals(const records::reader& state, const user_budget& budget, epoch now,
                            transaction_builder& t) {
  std::map<std::pair<cid, content_id>, std::vector<std::pair<epoch, token_amount>>> prices;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& row) {
    const auto& d = row.value;
    const auto key = records::table_of<deal_charge>::key({budget.owner, d.created_at, d.uuid, {}});
    if (now - d.created_at < budget.period && may_be_paid(d, now) && !state.get<deal_charge>(key))
      prices[{d.piece, d.content}].emplace_back(d.created_at, funds_of(d));
  }));
  std::map<epoch, token_amount> sums;
  for (const auto& [of, deals] : prices) {
    WEIR_TRY(const auto shares, piece_shares::load(state, of.first, of.second, true));
    for (const auto& [at, price] : deals) {
      auto& sum = sums[epoch{(at.value / charge_interval + 1) * charge_interval - 1}];
      sum = sum + shares.divide(price, 1)[budget.owner];
    }
  }
  for (const auto& [at, sum] : sums)
    if (!sum.zero())
      t.put(deal_charge{budget.owner, at, {}, sum});
  return {};
}

} // namespace

result<std::map<owner_id, user_budget>> all_user_budgets(const records::reader& state) {
  std::map<owner_id, user_budget> all;
  WEIR_CHECK(state.each<user_budget>([&all](const stored<user_budget>& b) { all[b.value.owner] = b.value; }));
  return all;
}

status set_user_budget(const records::reader& state, const user_budget& wanted, epoch now, transaction_builder& t) {
  WEIR_TRY(const auto before, state.find<user_budget>(wanted.owner));
  if (before ? records::encode(before->value) == records::encode(wanted) : wanted.period == 0)
    return {};
  if (wanted.period == 0) {
    t.remove(*before);
  } else {
    before ? t.update(*before, wanted) : t.create(wanted);
    if (!before || before->value.period < wanted.period)
      WEIR_CHECK(charge_earlier_deals(state, wanted, now, t));
  }
  t.say(event_kind::user_changed, wanted.owner.value, wanted.owner);
  return {};
}

result<token_amount> user_spent(const records::reader& state, const user_budget& budget, epoch now) {
  token_amount sum;
  const auto add = [&](const stored<deal_charge>& charge) {
    if (now - charge.value.at >= budget.period)
      return;
    const auto made = charge.value.deal.value.empty() ? fail(errc::not_found) : state.get<deal>(charge.value.deal);
    if (!made || may_be_paid(made->value, now))
      sum = sum + charge.value.amount;
  };
  records::scan_range window{records::encode_prefix(budget.owner), {}};
  if (now.value >= budget.period)
    window.after = records::table_of<deal_charge>::encoded_key({budget.owner, now - budget.period, {}, {}});
  WEIR_CHECK(state.each<deal_charge>(add, window));
  return sum;
}

error user_budget_exceeded(const user_budget& budget, const token_amount& spent, const token_amount& needed,
                           const token_amount& upkeep) {
  return fail(errc::over_budget,
              "The missing deals cost " + needed.fil() + ", and " + spent.fil() + own_budget_words
                  + budget_text({budget.limit, budget.period}) + " is spent." + upkeep_text(upkeep)
                  + " The operator can raise it with `weir user set " + budget.owner.value
                  + " --budget`. Otherwise the deals wait until earlier ones leave its period.",
              (spent + upkeep + needed).decimal(), budget.limit.decimal());
}

} // namespace weir::budgets

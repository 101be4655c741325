#include "actors/accounts/users/budgets.hpp"

#include "actors/model/budgets/budget_usage.hpp"
#include "actors/model/warm/payer.hpp"
#include "actors/support/schema/records.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"

#include <algorithm>

namespace weir {

namespace {

result<budgets::user_budget> parse_user_budget(const owner_id& owner, const std::string& text) {
  if (text == "none")
    return budgets::user_budget{owner, {}, 0};
  const auto slash = text.find('/');
  const auto amount = token_amount::parse_fil(text.substr(0, slash));
  const auto period = parse_duration(slash == std::string::npos ? "" : text.substr(slash + 1));
  if (!amount || amount->negative() || amount->decimal().size() > 40 || !period || *period <= 0)
    return fail(errc::invalid_argument, "`budget` must be AMOUNT/DURATION, such as 10FIL/30d or 5USDFC/30d, or none.",
                text.substr(0, 100));
  return budgets::user_budget{owner, *amount, *period};
}

bool is_budget_in_usdfc(const std::string& text) {
  return ascii_lower(text.substr(0, text.find('/'))).ends_with("usdfc");
}

result<std::optional<token_amount>> parse_monthly_usdfc(const std::string& text) {
  if (ascii_lower(text) == "no-usdfc")
    return std::optional<token_amount>{};
  const auto slash = text.find('/');
  const auto amount = warm::parse_usdfc(text.substr(0, slash));
  const auto period = parse_duration(slash == std::string::npos ? "30d" : text.substr(slash + 1));
  if (!amount || amount->decimal().size() > 40 || !period || *period != warm::fee_window)
    return fail(errc::invalid_argument, "A budget in USDFC is for 30 days. Write it as in 5USDFC or 5USDFC/30d.",
                text.substr(0, 100));
  return std::optional{*amount};
}

/// The sum of the charges in `t`, which are not committed yet, minus the charges that they replace.
result<token_amount> charges_added_by(const transaction_builder& t, const records::reader& state) {
  using table = records::table_of<budgets::deal_charge>;
  token_amount sum;
  for (const auto& m : t.look().mutations) {
    if (m.table != table::id || !m.value)
      continue;
    WEIR_TRY(const auto charge, records::decode<budgets::deal_charge>(*m.value));
    WEIR_TRY(const auto before, state.find<budgets::deal_charge>(table::key(charge)));
    sum = sum + charge.amount - (before ? before->value.amount : token_amount{});
  }
  return sum;
}

} // namespace

budget_view budget_view::of(const token_amount& limit, epoch_delta period, const token_amount& spent) {
  return {limit, spent, std::max(limit - spent, token_amount{}), period};
}

void budget_view::describe(schema::builder& f) {
  f("limit", limit);
  f("period", period);
  f("spent", spent);
  f("remaining", remaining);
}

result<std::optional<budget_view>> user_budget_view(const records::reader& state, const owner_id& owner, epoch now) {
  WEIR_TRY(const auto budget, state.find<budgets::user_budget>(owner));
  if (!budget)
    return std::optional<budget_view>{};
  WEIR_TRY(const auto spent, budgets::user_spent(state, budget->value, now));
  return std::optional{budget_view::of(budget->value.limit, budget->value.period, spent)};
}

result<std::optional<budget_view>> change_user_budget(const records::reader& state, const owner_id& owner,
                                                      const std::optional<std::string>& text, epoch now,
                                                      transaction_builder& t) {
  if (!text)
    return user_budget_view(state, owner, now);
  if (is_budget_in_usdfc(*text)) {
    WEIR_TRY(const auto limit, parse_monthly_usdfc(*text));
    WEIR_CHECK(warm::set_rent_limit(state, owner, limit, t));
    return user_budget_view(state, owner, now);
  }
  WEIR_TRY(const auto wanted, parse_user_budget(owner, *text));
  WEIR_CHECK(budgets::set_user_budget(state, wanted, now, t));
  if (wanted.period == 0)
    return std::optional<budget_view>{};
  WEIR_TRY(const auto spent, budgets::user_spent(state, wanted, now));
  WEIR_TRY(const auto earlier, charges_added_by(t, state));
  return std::optional{budget_view::of(wanted.limit, wanted.period, spent + earlier)};
}

} // namespace weir

#include "actors/model/budgets/first_budget.hpp"

#include "actors/model/budgets/budget_usage.hpp"
#include "actors/model/budgets/upkeep.hpp"
#include "actors/model/policy/policy.hpp"

namespace weir::budgets {

namespace {

/// A deal that was rejected, or that failed before it became active, has cost no rent.
bool is_paid_copy(const deal& d) {
  const bool is_on_chain =
      (d.state >= deal_state::published && d.state != deal_state::rejected && d.state != deal_state::failed)
      || was_active_once(d);
  return is_on_chain && !d.imported && (d.is_warm() || !funds_of(d).zero());
}

result<problem> unless_copy_is_paid(const records::reader& state, const std::string& remedy) {
  bool has_paid = false;
  WEIR_CHECK(state.each<deal>([&has_paid](const records::stored<deal>& row) {
    has_paid = is_paid_copy(row.value);
    return !has_paid;
  }));
  if (has_paid)
    return problem{};
  return problem{errc::over_budget, "The node has no budget yet, so it pays for no copy. " + remedy};
}

/// `weir init` of 0.7 stored nothing for the node's `none`, but gave new FFS instances 1 USDFC in that case.
result<bool> is_rent_budget_chosen(const records::reader& state) {
  constexpr std::uint64_t one_usdfc = 1'000'000'000'000'000'000;
  WEIR_TRY(const auto limit, state.find<warm::rent_budget>(warm::node_budget_key));
  WEIR_TRY(const auto waived, state.find<warm::rent_budget>(owner_id{warm::waived_budget_key}));
  WEIR_TRY(const auto of_instances, state.find<warm::rent_budget>(owner_id{warm::new_instance_budget_key}));
  return limit || waived || (of_instances && of_instances->value.limit == token_amount{one_usdfc});
}

} // namespace

result<problem> find_missing_market_budget(const records::reader& state) {
  WEIR_TRY(const auto policy, cluster::stored_policy(state));
  return unless_copy_is_paid(
      state, policy ? "Set one with `weir cluster policy set budget 10FIL/30d`, or `none` for no limit."
                    : "Start it with `--budget AMOUNT/DURATION`, such as 10FIL/30d, or `none` for no limit.");
}

result<problem> find_missing_rent_budget(const records::reader& state) {
  WEIR_TRY(const bool is_chosen, is_rent_budget_chosen(state));
  if (is_chosen)
    return problem{};
  return unless_copy_is_paid(state, "Set one for a month with `weir warm budget 5USDFC`, or `none` for no limit.");
}

} // namespace weir::budgets

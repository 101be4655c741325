#include "actors/filecoin/deals/maker/provider_trials.hpp"

#include "actors/model/deals/plan.hpp"
#include "actors/model/grade/copy_grade.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr epoch_delta time_to_first_check = epochs_per_day / 2;   ///< after the start, which finality follows
constexpr epoch_delta time_to_second_check = epochs_per_day / 12; ///< a first failure is often transient

/// Other pieces do not wait for a start that is later than the default.
epoch check_expected_by(const deal& x) {
  if (x.check_failing_since != no_epoch)
    return x.check_failing_since + time_to_second_check;
  return std::min(x.start, x.created_at + deal_policy{}.start_delay) + time_to_first_check;
}

} // namespace

bool provider_trials::note(const deal& x) {
  if (max_deals_ == 0 || x.is_warm() || proven_.contains(x.provider))
    return false;
  auto& t = trials_[x.provider];
  const bool was_full = is_full(t);
  if (!grade(x).has(doubt::unchecked | doubt::failed_check)) {
    proven_.insert(x.provider);
    trials_.erase(x.provider);
    return true;
  }
  if (is_good(x.state) && x.keep_unsealed && !x.imported)
    t.deals[x.uuid] = check_expected_by(x);
  else
    t.deals.erase(x.uuid);
  return was_full && !is_full(t);
}

void provider_trials::reserve(const budgets::promise_key& plan, const std::vector<provider>& chosen) {
  for (const auto& p : chosen)
    if (max_deals_ != 0 && !proven_.contains(p.id))
      trials_[p.id].plans.insert(plan);
}

void provider_trials::release(const budgets::promise_key& plan) {
  for (auto& [id, t] : trials_)
    t.plans.erase(plan);
}

trial_limits provider_trials::limits(const records::reader& state, epoch now) const {
  trial_limits found;
  for (const auto& [id, t] : trials_) {
    if (!is_full(t))
      continue;
    const auto p = state.get<provider>(id);
    const bool is_late = std::ranges::any_of(t.deals, [now](const auto& entry) { return entry.second <= now; });
    (is_late || (p && recent_failures(p->value, now) > 0) ? found.overdue : found.awaited).push_back(id);
  }
  return found;
}

} // namespace weir

#include "actors/model/warm/forecast.hpp"

#include "storage/records/version_tables.hpp"

#include <algorithm>
#include <array>
#include <bit>

namespace weir::warm {

namespace {

/// Fees recur if a set had calls in at least `min_hours` different hours of the last `length` epochs.
struct forecast_window {
  epoch_delta length;
  int min_hours;
};
/// The short window follows a sudden rise, which the average of a month would hide.
constexpr std::array forecast_windows{forecast_window{fee_window, 4}, forecast_window{3 * epochs_per_day, 12}};

std::span<const fee_day> days_within(const set_record& set, epoch_delta length, epoch now) {
  return {std::ranges::find_if(set.fees, [&](const fee_day& day) { return now - day.first < length; }), set.fees.end()};
}

/// The time over which the window's calls were made, or 0 if they do not recur. It is the same for all sets, so a set
/// and its successor add up to one rate.
epoch_delta observed_time(std::span<const set_record> sets, const forecast_window& window, epoch now) {
  epoch_delta longest = 0;
  for (const auto& set : sets) {
    const auto days = days_within(set, window.length, now);
    int hours = 0;
    for (const auto& day : days)
      hours += std::popcount(day.hours);
    if (hours < window.min_hours)
      continue;
    const auto last_hour = static_cast<epoch_delta>(std::bit_width(days.back().hours)) - 1;
    const auto first_to_last = days.back().first - days.front().first + last_hour * epochs_per_day / 24;
    const auto with_last_interval = first_to_last * hours / (hours - 1);
    longest = std::max<epoch_delta>({longest, now - days.front().first, with_last_interval, epochs_per_day});
  }
  return longest;
}

/// The busiest of three or more days counts like the second busiest, because it is often a first upload or a repair.
fee_counts usual_calls(const price_list& prices, std::span<const fee_day> days) {
  std::vector<fee_day> sorted(days.begin(), days.end());
  std::ranges::sort(sorted, std::ranges::greater{}, [&](const fee_day& day) { return fees_of(prices, day.counts); });
  if (sorted.size() >= 3)
    sorted[0] = sorted[1];
  fee_counts sum;
  for (const auto& day : sorted)
    sum += day.counts;
  return sum;
}

/// Retention removes pieces at the pace at which they were added, but begins only when the first versions expire.
std::uint64_t removals_to_come(const fee_counts& calls, std::uint64_t expiring_versions) {
  if (calls.added_pieces <= calls.removed_pieces || calls.additions <= calls.removals)
    return 0;
  const auto by_pieces = calls.additions * (calls.added_pieces - calls.removed_pieces) / calls.added_pieces;
  return std::min({by_pieces, calls.additions - calls.removals, expiring_versions});
}

result<std::uint64_t> count_expiring_versions(const records::reader& state) {
  const auto expires = [](const lifecycle_rule& rule) { return rule.enabled && rule.noncurrent_days != 0; };
  WEIR_TRY(const auto all, state.list<version_totals>());
  std::uint64_t count = 0;
  for (const auto& totals : all) {
    WEIR_TRY(const auto policy, state.find<collection_policy>(totals.value.collection));
    if (policy && (!policy->value.keep.keeps_all() || std::ranges::any_of(policy->value.lifecycle, expires)))
      count += totals.value.versions;
  }
  return count;
}

/// Removes the bulk pieces from the set's history, with their calls and the hours that only they can have filled.
set_record without_bulk(set_record set, std::span<const epoch> added) {
  for (auto& day : set.fees) {
    const auto is_that_day = [&day](epoch at) { return at >= day.first && at - day.first < epochs_per_day; };
    const auto pieces = static_cast<std::uint64_t>(std::ranges::count_if(added, is_that_day));
    if (pieces == 0)
      continue;
    auto& counts = day.counts;
    counts.added_pieces -= std::min(counts.added_pieces, pieces);
    counts.additions = std::min(counts.additions, counts.added_pieces);
    while (static_cast<std::uint64_t>(std::popcount(day.hours)) > counts.additions + counts.removals)
      day.hours &= day.hours - 1;
  }
  std::erase_if(set.fees, [](const fee_day& day) { return day.hours == 0; });
  return set;
}

/// The bulk pieces of the quietest of the last four weeks, as fees per month. A first backup leaves a week without any.
token_amount recurring_bulk_fees(const price_list& prices, std::span<const epoch> added, epoch now) {
  constexpr epoch_delta week = 7 * epochs_per_day;
  std::array<std::uint64_t, 4> weeks{};
  for (const auto at : added)
    if (const auto index = static_cast<std::size_t>(std::max<epoch_delta>(now - at, 0) / week); index < weeks.size())
      ++weeks.at(index);
  return (addition_fees(prices, 1) * token_amount{std::ranges::min(weeks) * epochs_per_month}).divided_by(week);
}

std::vector<token_amount> forecast_changes(const price_list& prices, std::span<const set_record> sets,
                                           std::uint64_t expiring_versions, epoch now) {
  std::vector<token_amount> highest(sets.size());
  token_amount highest_sum;
  for (const auto& window : forecast_windows) {
    const auto time = static_cast<std::uint64_t>(observed_time(sets, window, now));
    if (time == 0)
      continue;
    std::vector<token_amount> monthly;
    token_amount sum;
    for (const auto& set : sets) {
      auto calls = usual_calls(prices, days_within(set, window.length, now));
      calls.removals += removals_to_come(calls, expiring_versions);
      monthly.push_back((fees_of(prices, calls) * token_amount{epochs_per_month}).divided_by(time));
      sum = sum + monthly.back();
    }
    if (sum > highest_sum) {
      highest_sum = sum;
      highest = std::move(monthly);
    }
  }
  return highest;
}

struct reserve_outlook {
  token_amount left, monthly_fees;
  token_amount waiting_fees{}; ///< paid once, for the copies that wait
};

/// One refill, or those of all sets whose reserve is half used. Such a set may be refilled by a full batch.
token_amount next_refill_of(const price_list& prices, std::span<const reserve_outlook> sets) {
  if (sets.empty())
    return {};
  token_amount sum;
  const auto largest_fee = std::max(addition_fees(prices, max_pieces_per_addition), prices.removal_fee);
  for (const auto& set : sets)
    if (set.left < prices.reserve.divided_by(2))
      sum = sum + prices.reserve + largest_fee - std::min(set.left, prices.reserve_threshold);
  return std::max(sum, prices.reserve - prices.reserve_threshold);
}

/// A reserve is refilled in one step, so the free funds fall earlier than the fees are paid.
token_amount refills_within(const price_list& prices, const reserve_outlook& set, epoch_delta duration) {
  constexpr std::uint64_t unit = 1'000'000'000; // brings the divisor within 64 bits
  const auto lacking = set.waiting_fees + prorated(set.monthly_fees, duration) + prices.reserve_threshold - set.left;
  if ((set.monthly_fees.zero() && set.waiting_fees.zero()) || lacking <= token_amount{})
    return {};
  const auto step = prices.reserve - prices.reserve_threshold;
  const auto divisor = uint256::from_amount(step.divided_by(unit)).value_or({}).u64().value_or(0);
  return divisor == 0 ? lacking + step
                      : step * ((lacking - token_amount{1}).divided_by(unit).divided_by(divisor) + token_amount{1});
}

/// When the free funds fall below the rent of `margin` epochs.
epoch end_of_funds(const funds_snapshot& funds, const account_costs& costs, std::vector<reserve_outlook> sets,
                   const forecast_inputs& inputs, epoch_delta margin) {
  const auto& account = funds.account;
  const auto waiting = cost_of_waiting(funds.prices, inputs.waiting, sets.size());
  const bool pays_only_rent = costs.monthly_fees.zero() && costs.rent_rise.zero() && inputs.waiting.count == 0;
  const bool has_no_costs = account.top_up_by == no_epoch && inputs.waiting.count == 0;
  if (account.is_in_debt(account.read_at) || has_no_costs)
    return account.top_up_by;
  if (pays_only_rent && inputs.coming_deposit.zero())
    return std::max(account.top_up_by - margin, account.read_at);
  sets.resize(sets.size() + waiting.new_sets, {funds.prices.reserve, {}});
  for (auto& set : sets)
    set.waiting_fees = waiting.fees.divided_by(sets.size());
  const auto lasts_for = [&](epoch_delta duration) {
    auto needed = prorated(account.rent, duration + margin) + funds.prices.reserve * token_amount{waiting.new_sets}
                  + prorated(costs.rent_rise + waiting.rent, duration + margin + costs.lockup_epochs);
    for (const auto& set : sets)
      needed = needed + refills_within(funds.prices, set, duration);
    return needed <= account.available + inputs.coming_deposit;
  };
  const bool is_capped = account.top_up_by != no_epoch && inputs.coming_deposit.zero();
  const auto max_duration = (is_capped ? account.top_up_by : open_end) - account.read_at;
  epoch_delta duration = 0;
  for (auto step = static_cast<epoch_delta>(std::bit_floor(static_cast<std::uint64_t>(max_duration))); step > 0;
       step /= 2)
    if (duration + step <= max_duration && lasts_for(duration + step))
      duration += step;
  return account.read_at + duration;
}

} // namespace

token_amount recent_fees_of(const price_list& prices, const set_record& set, bool exists, epoch now) {
  const auto is_recent = [now](epoch at) { return at != no_epoch && now - at < fee_window; };
  token_amount sum;
  for (const auto& day : days_within(set, fee_window, now))
    sum = sum + fees_of(prices, day.counts);
  if ((exists || set.data_set != 0) && is_recent(set.created_at))
    sum = sum + prices.create_fee;
  return is_recent(set.closed_at) ? sum + prices.termination_fee : sum;
}

std::vector<token_amount> forecast_fees(const price_list& prices, std::span<const set_record> sets,
                                        std::uint64_t expiring_versions, epoch now, const bulk_additions& bulk) {
  const auto bulk_of = [&bulk](const set_record& set) {
    const auto found = bulk.find(set.id);
    return found == bulk.end() ? std::span<const epoch>{} : std::span{found->second};
  };
  std::vector<set_record> ordinary;
  ordinary.reserve(sets.size());
  for (const auto& set : sets)
    ordinary.push_back(without_bulk(set, bulk_of(set)));
  auto fees = forecast_changes(prices, ordinary, expiring_versions, now);
  for (std::size_t i = 0; i < sets.size(); ++i)
    fees[i] = fees[i] + recurring_bulk_fees(prices, bulk_of(sets[i]), now);
  return fees;
}

result<cost_forecast> assess_costs(const records::reader& state, const funds_snapshot& funds,
                                   const forecast_inputs& inputs) {
  const auto& prices = funds.prices;
  const auto now = funds.account.read_at;
  auto costs = costs_with_prices(prices);
  std::vector<set_record> sets;
  WEIR_CHECK(state.each<set_record>([&](records::stored<set_record> set) {
    if (set.value.payer == funds.account.payer && !set.value.foreign)
      sets.push_back(std::move(set.value));
  }));
  WEIR_TRY(const auto expiring, count_expiring_versions(state));
  const auto fees = forecast_fees(prices, sets, expiring, now, inputs.bulk);
  std::vector<reserve_outlook> open;
  token_amount of_ended_sets;
  for (std::size_t i = 0; i < sets.size(); ++i) {
    const auto found = funds.balances.find(sets[i].id);
    costs.recent_fees = costs.recent_fees + recent_fees_of(prices, sets[i], found != funds.balances.end(), now);
    if (found == funds.balances.end() || !sets[i].is_open()) {
      of_ended_sets = of_ended_sets + fees[i];
      continue;
    }
    const auto& balance = found->second;
    open.push_back({balance.reserve - balance.pending_fees, fees[i]});
    costs.reserves = costs.reserves + balance.reserve;
    costs.rent_rise = costs.rent_rise + rent_rise(prices, balance, balance.size);
  }
  for (auto& set : open) { // the open sets take over the changes of the ended ones
    set.monthly_fees = set.monthly_fees + of_ended_sets.divided_by(open.size());
    costs.monthly_fees = costs.monthly_fees + set.monthly_fees;
  }
  costs.next_refill = next_refill_of(prices, open);
  // New data must leave a month's rent for what is stored: see `check_additions`.
  costs.runs_out_at = end_of_funds(funds, costs, open, inputs, funds.account.rent.zero() ? 0 : epochs_per_month);
  return cost_forecast{costs, end_of_funds(funds, costs, std::move(open), inputs, 0)};
}

} // namespace weir::warm

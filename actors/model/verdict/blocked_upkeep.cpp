#include "actors/model/verdict/blocked_upkeep.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/deals/upkeep_forecast.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace {

/// A piece that has lacked copies for this long, and finds no provider, is not expected to get them soon. One that has
/// only waited for its turn is.
constexpr epoch_delta max_time_without_provider = 3 * epochs_per_day;

result<bool> may_be_fetched_for_paid_deals(const records::reader& state, const piece& p, epoch now) {
  if (p.local || p.state == piece_state::retired)
    return false;
  WEIR_TRY(const bool has_source, datasets::has_car_source(state, p.cid));
  if (has_source)
    return false;
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  WEIR_TRY(const bool is_blocked, is_upkeep_blocked(state, p, deals, true, now));
  return !is_blocked && std::ranges::any_of(deals, [](const deal& d) { return is_good(d.state); });
}

} // namespace

bool has_blocking_problem(const piece& p, epoch now) {
  constexpr std::array codes{errc::insufficient_funds, errc::over_budget, errc::needs_approval, errc::price_too_high,
                             errc::precondition,       errc::no_network,  errc::too_large,      errc::forbidden};
  return p.awaits_approval || std::ranges::count(codes, p.problem.code) > 0
         || (p.problem.code == errc::no_providers && p.failing_since != no_epoch
             && now - p.failing_since > max_time_without_provider);
}

result<bool> is_upkeep_blocked(const records::reader& state, const piece& p, std::span<const deal> deals,
                               bool lacks_deals, epoch now) {
  if (repair::count_copies(deals, now).ends_unpaid() || (lacks_deals && has_blocking_problem(p, now)))
    return true;
  for (const auto& d : deals) { // a content with its own terms has its own problem
    if (!lacks_deals || d.content.value.empty() || !is_good(d.state))
      continue;
    WEIR_TRY(const auto last, state.find<content_selection>(d.content));
    if (last && (last->value.problem.code == errc::insufficient_funds || last->value.problem.code == errc::over_budget))
      return true;
  }
  return false;
}

result<std::map<cid, std::uint64_t>> read_payable_fetches(const records::reader& state, std::uint64_t max_total,
                                                          epoch now) {
  std::map<cid, std::uint64_t> rooms;
  std::uint64_t total = 0;
  result<bool> counts = false;
  WEIR_CHECK(state.each<piece>([&](const records::stored<piece>& p) {
    counts = may_be_fetched_for_paid_deals(state, p.value, now);
    if (counts && *counts)
      total += rooms[p.value.cid] = with_fetch_margin(room_to_fetch(p.value));
    return counts.ok() && total <= max_total;
  }));
  if (!counts)
    return counts.error();
  return rooms;
}

} // namespace weir

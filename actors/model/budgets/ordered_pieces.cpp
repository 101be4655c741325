#include "actors/model/budgets/ordered_pieces.hpp"

#include "actors/model/budgets/budget_usage.hpp"
#include "actors/model/catalog/catalog_hooks.hpp"

namespace weir::warm {

namespace {

constexpr std::string_view order_prefix = "bucket/";

deal_uuid order_id(const bucket_id& bucket) {
  return deal_uuid{std::string{order_prefix} + bucket.value};
}

} // namespace

result<std::vector<fee_charge>> charges_for_piece(const records::reader& state, budgets::owner_set payers,
                                                  const bucket_id& bucket, epoch now) {
  WEIR_TRY(const auto recorded, recorded_prices(state));
  const auto prices = recorded.value_or(price_list{});
  const auto fees = owner_fees_per_copy(prices) * token_amount{std::uint64_t{default_warm_copies}};
  budgets::owner_amounts limits;
  for (const auto& owner : payers) {
    WEIR_TRY(const auto limit, rent_limit_of(state, owner, true));
    if (limit)
      limits[owner] = *limit;
  }
  WEIR_TRY(auto usage,
           limits.empty() ? result<budget_usage>{budget_usage{}} : read_budget_usage(state, prices, now, true));
  while (!payers.empty()) {
    const auto share = fees.divided_by(payers.size());
    const auto lacks_room = [&](const owner_id& owner) {
      return limits.contains(owner) && usage.used[owner] + share > limits[owner];
    };
    if (std::erase_if(payers, lacks_room) > 0)
      continue;
    std::vector<fee_charge> charges;
    charges.reserve(payers.size());
    for (const auto& owner : payers)
      charges.push_back({owner, order_id(bucket), now, share});
    return charges;
  }
  return std::vector<fee_charge>{};
}

bool is_ordered(const fee_charge& charge) {
  return charge.deal.value.starts_with(order_prefix);
}

result<bool> is_paid_in_advance(const records::reader& state, const piece& what, const budgets::piece_shares& shares) {
  for (const auto& [owner, share] : shares.divide({}, 1)) {
    WEIR_TRY(const auto charge, state.find<fee_charge>({owner, order_id(what.bucket)}));
    if (charge)
      return true;
  }
  return false;
}

result<budgets::owner_amounts> recent_fees_by_owner(const records::reader& state, epoch now) {
  budgets::owner_amounts fees;
  WEIR_TRY(const auto prices, recorded_prices(state));
  if (!prices)
    return fees;
  WEIR_CHECK(state.each<fee_charge>([&](const stored<fee_charge>& row) {
    if (const auto& charge = row.value; is_ordered(charge) && now - charge.at < fee_window)
      fees[charge.owner] = fees[charge.owner] + charge.amount;
  }));
  std::map<std::pair<cid, content_id>, std::uint32_t> copies;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& row) {
    if (const auto& d = row.value; d.is_warm() && may_have_cost_fees(d) && now - d.created_at < fee_window)
      ++copies[{d.piece, d.content}];
  }));
  for (const auto& [of, count] : copies) {
    WEIR_TRY(const auto what, state.find<piece>(of.first));
    WEIR_TRY(const auto shares, budgets::piece_shares::load(state, of.first, of.second, true));
    WEIR_TRY(const bool is_paid, what ? is_paid_in_advance(state, what->value, shares) : result<bool>{false});
    for (auto copy = (is_paid ? default_warm_copies : 0) + 1; copy <= count; ++copy)
      for (const auto& [owner, share] : shares.divide(owner_fees_per_copy(*prices), copy, {recovery::catalog_owner}))
        fees[owner] = fees[owner] + share;
  }
  return fees;
}

} // namespace weir::warm

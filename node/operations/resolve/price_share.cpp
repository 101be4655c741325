#include "node/operations/resolve/price_share.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/gate/reused_parts.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/costs.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>
#include <cmath>
#include <set>

namespace weir::api {

namespace {

std::uint64_t weight_of_place(std::uint64_t count, std::uint64_t dag_size, const placement& place) {
  return dag_size / std::max<std::uint32_t>(place.parts, 1) + count;
}

std::uint64_t share_of_size(std::uint64_t size, std::uint64_t weight, std::uint64_t total) {
  const auto share = static_cast<double>(weight) / static_cast<double>(std::max(total, weight));
  return static_cast<std::uint64_t>(std::round(static_cast<double>(size) * share));
}

} // namespace

status price_share::add(const content& c, std::uint64_t count, std::uint64_t dag_size) {
  WEIR_TRY(const auto places, places_of(state_, c.id));
  for (const auto& place : places.readable())
    WEIR_CHECK(add_place(c, count, dag_size, place));
  return {};
}

status price_share::add_place(const content& c, std::uint64_t count, std::uint64_t dag_size, const placement& place) {
  auto& added = weights_[{place.piece, c.terms.own ? c.id : content_id{}}];
  WEIR_TRY(const bool reused, is_reused(c, place));
  if (reused)
    added.reused += dag_size; // the records do not say how much of it
  else
    added.own += weight_of_place(count, dag_size, place);
  return {};
}

result<bool> price_share::is_reused(const content& c, const placement& place) const {
  if (place.parts <= 1)
    return false;
  WEIR_TRY(const auto p, state_.find<piece>(place.piece));
  return is_reused_part(c, place, p ? p->value : piece{});
}

std::uint64_t price_share::weight_of(const weights& added) const {
  return claims_reused_ || added.own == 0 ? added.own + added.reused : added.own;
}

status price_share::write_to(name_summary& summary) const {
  std::set<cid> pieces;
  token_amount cost, all_rent;
  std::uint64_t active = 0, all_rented = 0;
  WEIR_TRY(const auto prices, warm::recorded_prices(state_));
  for (const auto& [key, added] : weights_) {
    const auto weight = weight_of(added);
    const auto& [piece_id, own_terms] = key;
    pieces.insert(piece_id);
    WEIR_TRY(const auto deals, deals_of_piece(state_, piece_id));
    token_amount price, rent;
    std::uint64_t rented = 0;
    for (const auto& d : deals)
      if (d.content == own_terms && is_good(d.state) && d.start < d.end) {
        price = price + d.price_per_epoch * token_amount{static_cast<std::uint64_t>(d.end - d.start)};
        rent = rent + (prices ? warm::monthly_rent(prices->per_tib_month, d.warm.size) : d.warm.rent);
        rented += d.warm.size;
        active += d.state == deal_state::active ? 1 : 0;
      }
    std::uint64_t total = weight;
    if (own_terms.value.empty() && !(price.zero() && rent.zero() && rented == 0)) {
      WEIR_TRY(total, total_weight(piece_id));
    }
    cost = cost + (price * token_amount{weight}).divided_by(std::max(total, weight));
    all_rent = all_rent + (rent * token_amount{weight}).divided_by(std::max(total, weight));
    all_rented += share_of_size(rented, weight, total);
  }
  summary.pieces = pieces.size();
  summary.active_deals = active;
  summary.cost = cost;
  summary.rent = all_rent;
  summary.rented_size = all_rented;
  return {};
}

result<std::uint64_t> price_share::payload_size() const {
  std::uint64_t size = 0;
  for (const auto& [key, added] : weights_) {
    WEIR_TRY(const auto p, state_.get<piece>(key.first));
    WEIR_TRY(const auto total, total_weight(key.first));
    size += share_of_size(p.value.payload_size, weight_of(added), total);
  }
  return size;
}

result<std::uint64_t> price_share::total_weight(const cid& piece_id) const {
  std::uint64_t total = 0;
  WEIR_CHECK(records::each_set_of_piece(state_, piece_id, [&](const records::content_set& set) -> result<bool> {
    if (set.sample.state == content_state::removed)
      return true;
    std::vector<placement> places;
    const auto add = [&places](const records::stored<placement>& place) { places.push_back(place.value); };
    WEIR_CHECK(state_.each<placement>(add, {records::encode_prefix(set.sample.id), {}}));
    for (const auto& place : places) {
      WEIR_TRY(const bool is_left_out, place.piece != piece_id ? true : is_reused(set.sample, place));
      total += is_left_out ? 0 : weight_of_place(set.count, set.dag_size, place);
    }
    return true;
  }));
  return total;
}

} // namespace weir::api

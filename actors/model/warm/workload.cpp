#include "actors/model/warm/workload.hpp"

#include "actors/model/deals/deal_records.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

status add_unpacked_contents(const records::reader& state, const bucket& unpacked, waiting_copies& waiting) {
  std::uint64_t size = 0;
  std::uint32_t copies = 0;
  WEIR_CHECK(records::each_set_of_bucket(state, unpacked.id, [&](const records::content_set& set) -> result<bool> {
    const auto& c = set.sample;
    if (c.state == content_state::in_bucket && is_warm(c) && c.copies > 0) {
      size += set.dag_size;
      copies = std::max(copies, c.copies);
    }
    return true;
  }));
  waiting.count += (size + max_piece_bytes - 1) / max_piece_bytes * copies;
  waiting.size += size * copies;
  waiting.providers = std::max(waiting.providers, copies);
  return {};
}

status add_missing_copies(const records::reader& state, const piece& p, waiting_copies& waiting) {
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  const auto is_paid = [](const deal& d) { return grade(d).is_kept(copy_stage::published) && d.content.value.empty(); };
  const auto missing = p.copies - std::min(p.copies, static_cast<std::uint32_t>(std::ranges::count_if(deals, is_paid)));
  if (missing == 0)
    return {};
  waiting.count += missing;
  waiting.size += missing * p.payload_size;
  waiting.providers = std::max(waiting.providers, p.copies);
  return {};
}

result<bool> is_bulk_piece(const records::reader& state, const price_list& prices, const deal& copy) {
  constexpr std::size_t max_ordinary_pieces = 2; // contents with different terms do not share a piece
  if (!exceeds_year_of_rent(prices, addition_fees(prices, 1), copy.warm.size))
    return true;
  WEIR_TRY(const auto added, state.find<piece>(copy.piece));
  if (!added)
    return false;
  WEIR_TRY(const auto packed, state.find<bucket>(added->value.bucket));
  return packed && (packed->value.ready == bucket_ready::size || packed->value.pieces.size() > max_ordinary_pieces);
}

} // namespace

result<waiting_copies> read_waiting_copies(const records::reader& state) {
  std::vector<bucket> buckets;
  WEIR_CHECK(state.each<bucket>([&buckets](records::stored<bucket> row) {
    if (row.value.state != bucket_state::complete)
      buckets.push_back(std::move(row.value));
  }));
  waiting_copies waiting;
  for (const auto& unpacked : buckets)
    WEIR_CHECK(add_unpacked_contents(state, unpacked, waiting));
  status outcome;
  WEIR_CHECK(state.each<piece>([&](const records::stored<piece>& row) {
    const auto& p = row.value;
    const bool lacks_copies = p.state == weir::piece_state::built || p.state == weir::piece_state::degraded;
    if (lacks_copies && p.providers.is_warm() && p.problem.code != errc::over_budget)
      outcome = add_missing_copies(state, p, waiting);
    return outcome.ok();
  }));
  if (!outcome)
    return outcome.error();
  return waiting;
}

waiting_cost cost_of_waiting(const price_list& prices, const waiting_copies& waiting, std::uint64_t open_sets) {
  if (waiting.count == 0)
    return {};
  const auto new_sets = waiting.providers - std::min<std::uint64_t>(waiting.providers, open_sets);
  return {new_sets, addition_fees(prices, 1) * token_amount{waiting.count} + prices.create_fee * token_amount{new_sets},
          monthly_rent(prices.per_tib_month, waiting.size) + prices.per_set_month * token_amount{new_sets}};
}

result<bulk_additions> read_bulk_additions(const records::reader& state, const price_list& prices, epoch now) {
  bulk_additions found;
  status outcome;
  WEIR_CHECK(state.each<deal>([&](const records::stored<deal>& row) {
    const auto& d = row.value;
    const auto added = std::ranges::find(d.life, static_cast<std::uint8_t>(deal_state::published), &moment::state);
    if (!d.is_warm() || added == d.life.end() || now - added->at >= fee_window)
      return true;
    const auto is_bulk = is_bulk_piece(state, prices, d);
    if (!is_bulk)
      outcome = is_bulk.error();
    else if (*is_bulk)
      found[d.warm.set].push_back(added->at);
    return outcome.ok();
  }));
  if (!outcome)
    return outcome.error();
  return found;
}

} // namespace weir::warm

#include "actors/model/checks/failed_ranges.hpp"

#include "actors/model/checks/holder_failures.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/support/subscription.hpp"
#include "messages/types/units.hpp"

#include <algorithm>

namespace weir {

bool add_failed_range(deal& d, const checked_range& range) {
  if (d.failed_ranges.size() >= max_failed_ranges || std::ranges::count(d.failed_ranges, range) != 0)
    return false;
  d.failed_ranges.push_back(range);
  return true;
}

std::vector<checked_range> ranges_to_check(const deal& d, std::span<const checked_range> drawn) {
  auto ranges = d.failed_ranges;
  for (const auto& next : drawn)
    if (std::ranges::count(ranges, next) == 0)
      ranges.push_back(next);
  return ranges;
}

std::optional<checked_range> failed_range_in(const records::reader& state, const cid& piece_id,
                                             const records::facts& fields) {
  constexpr std::uint64_t max_length = 12 << 20; // the fetcher's limit
  const event failed{event_kind::retrieval_failed, {}, {}, fields};
  const auto offset = parse_number(fact_of(failed, "offset"));
  const auto length = parse_number(fact_of(failed, "length"));
  if (!offset || !length || *length == 0 || *length > max_length)
    return std::nullopt;
  checked_range range{*offset, static_cast<std::uint32_t>(*length), cid::parse(fact_of(failed, "block")).value_or({})};
  const auto p = state.get<piece>(piece_id);
  range.car_window = p && p->value.is_compressed() && range.block.empty() && fact_of(failed, "compressed").empty();
  return range;
}

status record_failed_read(const records::reader& state, provider& from, const cid& piece_id,
                          const records::facts& fields, transaction_builder& t) {
  const auto range = failed_range_in(state, piece_id, fields);
  WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
  for (auto& d : deals) {
    if (d.provider != from.id || grade(d).stage < copy_stage::activated)
      continue;
    count_holder_failure(from, d);
    if (range && add_failed_range(d, *range)) {
      WEIR_TRY(const auto before, state.get<deal>(d.uuid));
      t.update(before, d);
    }
  }
  return {};
}

} // namespace weir

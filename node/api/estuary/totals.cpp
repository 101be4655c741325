#include "node/api/estuary/totals.hpp"

#include "actors/model/accounts/users.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/verdict/copy_description.hpp"

#include <algorithm>

namespace weir::api::estuary {

bool has_failed(const deal& d) {
  return d.state == deal_state::rejected || d.state == deal_state::failed || d.state == deal_state::slashed
         || grade(d).has(doubt::written_off);
}

std::uint64_t chain_id_of(const deal& d) {
  if (!d.is_warm())
    return d.id.value;
  return d.warm.data_set == 0 ? 0 : first_warm_deal_id + d.warm.data_set * 1'000'000 + d.warm.piece_id;
}

unix_ms reached_at(const deal& d, deal_state state) {
  const auto found = std::ranges::find(d.life, static_cast<std::uint8_t>(state), &moment::state);
  return found == d.life.end() ? unix_ms{} : found->time;
}

unix_ms failed_at(const deal& d) {
  if (!has_failed(d))
    return {};
  const bool has_date = d.written_off_at != no_epoch && d.created_at != no_epoch && grade(d).has(doubt::written_off);
  return has_date ? unix_ms{d.created.value + (d.written_off_at - d.created_at) * epoch_seconds * 1000}
                  : reached_at(d, d.state);
}

result<party_totals> party_totals::count(const records::reader& state) {
  party_totals totals;
  WEIR_CHECK(state.each<accounts::user>([&](const stored<accounts::user>& u) {
    ++totals.examined;
    totals.users += u.value.deleted ? 0 : 1;
  }));
  WEIR_CHECK(state.each<provider>([&](const stored<provider>& p) {
    ++totals.examined;
    totals.reachable_providers += p.value.reachable ? 1 : 0;
    totals.retrievals += p.value.retrievals_ok;
    totals.retrieval_failures += p.value.retrievals_failed;
  }));
  return totals;
}

result<deal_totals> deal_totals::count(const records::reader& state) {
  constexpr std::int64_t day_ms = 24LL * 3600 * 1000;
  deal_totals totals;
  auto add = [&](unix_ms at, std::uint64_t of_day::*counter, std::uint64_t amount) {
    if (at.value != 0)
      totals.by_day[unix_ms{at.value / day_ms * day_ms}].*counter += amount;
  };
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& record) {
    const auto& d = record.value;
    ++totals.examined;
    auto& total = totals.by_provider[d.provider];
    ++total.all;
    const bool has_landed = chain_id_of(d) != 0;
    total.confirmed += has_landed && !has_failed(d) ? 1 : 0;
    total.failed += !has_landed && has_failed(d) ? 1 : 0;
    total.faults += has_landed && has_failed(d) ? 1 : 0;
    const auto size = copy_description::of(d).size;
    add(d.created, &of_day::attempted, 1);
    add(reached_at(d, deal_state::published), &of_day::published, 1);
    add(reached_at(d, deal_state::published), &of_day::published_bytes, size);
    add(reached_at(d, deal_state::activated), &of_day::sealed, 1);
    add(reached_at(d, deal_state::activated), &of_day::sealed_bytes, size);
    add(failed_at(d), &of_day::failed, 1);
  }));
  return totals;
}

} // namespace weir::api::estuary

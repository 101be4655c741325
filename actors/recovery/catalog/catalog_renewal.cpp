#include "actors/recovery/catalog/catalog_renewal.hpp"

#include "actors/model/contents/rollup_rules.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

constexpr epoch_delta catalog_renewal_slack = 30 * epochs_per_day;

} // namespace

result<epoch> end_of_renewal(const records::reader& state, const deal& d) {
  if (d.is_warm() || !is_good(d.state) || d.replaces.value.empty())
    return no_epoch;
  WEIR_TRY(const auto p, state.find<piece>(d.piece));
  if (!p || p->value.state == piece_state::retired)
    return no_epoch;
  WEIR_TRY(const bool is_marker, holds_only_a_marker(state, p->value));
  return is_marker ? no_epoch : d.end;
}

result<epoch> last_end_of_renewals(const records::reader& state) {
  result<epoch> last{no_epoch};
  WEIR_CHECK(state.each<deal>([&](const records::stored<deal>& d) {
    if (d.value.end > *last)
      if (auto end = end_of_renewal(state, d.value); !end || *end != no_epoch)
        last = std::move(end);
    return last.ok();
  }));
  return last;
}

epoch renewal_due_at(const catalog_review& review, epoch renewed_until, const deal_policy& policy, epoch now) {
  // Data with terms of its own can be paid for longer than a new base would be.
  const auto wanted = std::min(renewed_until, now + policy.start_delay + policy.duration) - catalog_renewal_slack;
  // The deal maker is about to renew a piece that is in its window, and to place one that has no deals.
  const auto ends_early = [&](const known_part& p) {
    return p.paid_until < wanted && p.paid_until > now + policy.renew_before;
  };
  if (!review.unfinished.empty() || std::ranges::none_of(review.current, ends_early))
    return no_epoch;
  return review.last_renewal_at == no_epoch ? now : review.last_renewal_at + catalog_renewal_slack;
}

} // namespace weir::recovery

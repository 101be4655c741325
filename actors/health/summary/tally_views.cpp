#include "actors/health/summary/tally.hpp"

#include "actors/model/datasets/collected_changes.hpp"
#include "actors/model/datasets/replaced_contents.hpp"
#include "storage/records/store.hpp"

#include <algorithm>

namespace weir::health {

namespace {

constexpr std::int64_t shown_steps = 120;

/// Adds up the sums of the owners that the caller may see.
template <class Sums>
Sums visible_total(const std::map<std::string, Sums>& by_owner, const caller& who) {
  Sums total{};
  for (const auto& [owner, sums] : by_owner)
    for (std::size_t i = 0; i < sums.size() && who.sees(owner_id{owner}); ++i)
      total[i].add(sums[i]);
  return total;
}

/// The CARs and indexes that rescan jobs have collected. They get their copies when the wait ends.
result<content_sum> collected_changes(const records::reader& state, const caller& who) {
  content_sum total;
  WEIR_TRY(const auto sets, state.list<dataset>());
  for (const auto& [set, written] : sets) {
    if (!who.sees(set.owner))
      continue;
    WEIR_TRY(const auto cars, datasets::waiting_cars(state, set));
    std::vector<content_id> ids(set.wait.index ? 1 : 0, set.index_content);
    std::ranges::transform(cars, std::back_inserter(ids), &generation::content);
    for (const auto& id : ids)
      if (const auto c = state.get<content>(id);
          c && c->value.state != content_state::removed && verdict_of(c->value) == data_verdict::unprotected)
        total.add({1, c->value.size});
  }
  return total;
}

void move_total(const content_sum& part, content_sum& from, content_sum& to) {
  const content_sum moved{std::min(part.count, from.count), std::min(part.bytes, from.bytes)};
  from = {from.count - moved.count, from.bytes - moved.bytes};
  to.add(moved);
}

/// An index that was replaced and retired is bookkeeping, and has no verdict.
void leave_out_retired_indexes(const records::reader& state, const caller& who, summary_view& view) {
  const auto indexes = datasets::retired_indexes(state);
  if (!indexes) // the verdict then errs on the bad side
    return;
  content_sum left_out;
  for (const auto& index : *indexes) {
    if (!who.sees(index.owner))
      continue;
    const auto part = verdict_of(index) == data_verdict::lost ? content_health::lost : content_health::unprotected;
    for (auto* total : {&view.health.at(static_cast<std::size_t>(part)), &view.unprotected, &view.contents})
      move_total({1, index.size}, *total, left_out);
  }
}

} // namespace

summary_view tally::summary(const caller& who, const chain_evidence& chain) const {
  summary_view view{.health = visible_total(health_, who), .at = at_};
  const auto risks = risks_.report(view, who, chain, visible_total(encrypted_, who).front());
  view.dates = {chain.as_of(), chain.time_of(risks_.kept_until(who, deals_))};
  const auto all = visible_total(owners_, who), released = visible_total(let_go_, who);
  for (std::size_t i = 0; i < all.size(); ++i) {
    using enum content_state;
    const auto state = static_cast<content_state>(i);
    view.by_state.emplace_back(to_string(state), all[i]);
    if (state == removed)
      continue;
    const bool unplaced = state == stored || state == in_bucket || state == failed;
    auto& group = state == active ? view.safe : unplaced ? view.unprotected : view.in_progress;
    group.add({all[i].count - released[i].count, all[i].bytes - released[i].bytes});
    view.unprotected.add(released[i]);
    view.contents.add(all[i]);
  }
  const auto of = [&view](content_health part) { return view.of(part); };
  if (store_ != nullptr && of(content_health::unprotected).count + of(content_health::lost).count > 0)
    if (const auto state = store_->view_at(at_)) {
      leave_out_retired_indexes(**state, who, view);
      if (const auto collected = collected_changes(**state, who)) { // after a failed read they stay unprotected
        move_total(*collected, view.unprotected, view.in_progress);
        move_total(*collected, view.health.at(static_cast<std::size_t>(content_health::unprotected)),
                   view.health.at(static_cast<std::size_t>(content_health::in_progress)));
      }
    }
  const auto sound = of(content_health::replicated); // the other active contents are at risk
  view.in_progress.add({view.safe.count - sound.count, view.safe.bytes - sound.bytes});
  view.safe = sound;
  view.verdict = of(content_health::lost).count > 0               ? data_verdict::lost
                 : of(content_health::under_replicated).count > 0 ? data_verdict::at_risk
                 : of(content_health::unprotected).count > 0      ? data_verdict::unprotected
                 : of(content_health::in_progress).count > 0      ? data_verdict::in_progress
                                                                  : data_verdict::safe;
  if (!risks.empty())
    view.verdict = std::max(view.verdict, data_verdict::at_risk);
  troubles_.report(view, who, risks);
  for (const auto& [owner, count] : unrepaired_)
    view.unrepaired += who.sees(owner_id{owner}) ? count : 0;
  for (const auto& [id, b] : buckets_)
    if (b.owner.value.empty() || who.sees(b.owner))
      ++(b.state == bucket_state::complete ? view.complete_buckets
         : b.ready == bucket_ready::open   ? view.open_buckets
                                           : view.ready_buckets);
  const auto deals = who.admin ? deals_.all() : deals_.of(who.owner);
  for (std::size_t i = 0; i < deals.size(); ++i)
    view.deals.emplace_back(to_string(static_cast<deal_state>(i)), deals[i]);
  return view;
}

bool tally::has_unsound_copies() const {
  const auto at_risk = static_cast<std::size_t>(content_health::under_replicated);
  return visible_total(health_, local_operator).at(at_risk).count > 0 || risks_.pieces_with(risk_cause::retrieval) > 0
         || risks_.pieces_with(risk_cause::renewal) > 0;
}

flow_view tally::recent_flow(const caller& who, unix_ms now, std::int64_t window) const {
  auto step = std::max(step_ms, (window * 1000 / shown_steps + step_ms - 1) / step_ms * step_ms);
  auto count = std::max<std::int64_t>(1, window * 1000 / step);
  flow_view view{step / 1000, (now.value / step - count + 1) * step};
  for (auto& line : view.series)
    line.resize(static_cast<std::size_t>(count));
  for (const auto& s : steps_) {
    auto place = (s.begins - view.from) / step;
    if (s.begins < view.from || place >= count)
      continue;
    for (const auto& [owner, moved] : s.bytes)
      for (std::size_t i = 0; i < series_count && who.sees(owner); ++i)
        view.series[i][static_cast<std::size_t>(place)] += moved[i];
  }
  return view;
}

} // namespace weir::health

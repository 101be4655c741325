#include "actors/model/providers/bans.hpp"

#include "actors/model/datasets/replications.hpp"
#include "actors/model/providers/provider_choices.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir {

namespace {

using records::stored;

void change_ban(const stored<provider>& before, const provider& after, transaction_builder& t) {
  t.update(before, after);
  t.say(event_kind::provider_changed, filecoin::to_text(after.id), {},
        {records::fact("avoidUntil", after.avoid_until)});
}

/// A replication counts its failed deals at its next plan, so those are marked as counted.
status end_back_offs(const records::reader& state, const address& id, transaction_builder& t) {
  return state.each<provider_usage>([&](const stored<provider_usage>& before) {
    if (before.value.provider != id)
      return;
    auto after = before.value;
    after.rejections = 0;
    for (auto& recent : after.deals)
      if (const auto x = state.get<deal>(recent.uuid); x && !is_good(x->value.state))
        recent.counted = true;
    t.update(before, after);
  });
}

} // namespace

result<transaction_builder> shorten_needed_bans(const records::reader& state, selection_request wanted,
                                                const selection_limits& limits, epoch_delta max_ban, epoch now) {
  transaction_builder t;
  const auto until = now + max_ban;
  std::vector<provider> known;
  WEIR_CHECK(state.each<provider>([&known](const stored<provider>& p) { known.push_back(p.value); }));
  if (std::ranges::none_of(known, [until](const provider& p) { return p.avoid_until > until; }))
    return t;
  for (auto& p : known) // these are back in time
    p.avoid_until = p.avoid_until > until ? p.avoid_until : std::min(p.avoid_until, now);
  for (const auto& p : accounts::choose_unsuspended(state, wanted, known, limits, now).chosen) {
    wanted.holders.push_back(p.id);
    --wanted.wanted;
  }
  for (auto& p : known)
    p.avoid_until = std::min(p.avoid_until, now);
  for (const auto& needed : accounts::choose_unsuspended(state, wanted, known, limits, now).chosen) {
    WEIR_TRY(const auto before, state.get<provider>(needed.id));
    auto after = before.value;
    after.avoid_until = until;
    if (before.value.avoid_until > until)
      change_ban(before, after, t);
  }
  return t;
}

result<transaction_builder> lift_ban(const records::reader& state, const address& id) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.get<provider>(id));
  auto after = before.value;
  after.deals_failed = 0;
  after.avoid_until = after.refused_at = after.checks_failing_since = after.check_failed_at = no_epoch;
  if (after.reachable && !after.lacks_http_retrieval)
    after.problem = {};
  change_ban(before, after, t);
  WEIR_CHECK(end_back_offs(state, id, t));
  return t;
}

} // namespace weir

#include "actors/model/providers/provider_choices.hpp"

#include "actors/model/accounts/tables.hpp"

#include <algorithm>

namespace weir::accounts {

using records::stored;

bool is_deal_making_paused(const records::reader& state) {
  const auto all = state.get<provider_profile>(all_providers_id);
  return all && all->value.suspended;
}

selection_answer choose_unsuspended(const records::reader& state, selection_request wanted,
                                    const std::vector<provider>& known, selection_limits limits, epoch now) {
  const bool paused = is_deal_making_paused(state);
  std::vector<address> suspended;
  if (paused)
    std::ranges::transform(known, std::back_inserter(suspended), &provider::id);
  // A record that cannot be read must not stop all deals, and `weir store check` reports it.
  (void)state.each<provider_profile>([&](const stored<provider_profile>& profile) {
    if (profile.value.suspended)
      suspended.push_back(profile.value.provider);
  });
  (void)state.each<preferred_provider>(
      [&](const stored<preferred_provider>& preferred) { wanted.terms.trusted.push_back(preferred.value.provider); },
      {records::encode_prefix(wanted.piece), {}});
  limits.excluded.insert(limits.excluded.end(), suspended.begin(), suspended.end());
  auto answer = choose(wanted, known, limits, now);
  for (auto& rejected : answer.rejections)
    if (std::ranges::find(suspended, rejected.provider) != suspended.end())
      rejected.reason = paused ? "The operator has paused deal making." : "The provider is suspended.";
  return answer;
}

} // namespace weir::accounts

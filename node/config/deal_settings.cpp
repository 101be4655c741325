#include "node/config/deal_settings.hpp"

#include "actors/model/deals/plan.hpp"
#include "messages/types/units.hpp"
#include "node/config/swarm_settings.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace {

/// A renewal begins three weeks before the end, and must have started by then.
status into_start_delay(node_options& o, const std::string& text) {
  const auto delay = parse_duration(text);
  if (!delay || *delay < epochs_per_day / 24 || *delay > 14 * epochs_per_day)
    return fail(errc::invalid_argument, "The delay must be a duration between 1h and 14d, such as 5d.", text);
  o.start_delay = *delay;
  return {};
}

status into_trial_deals(node_options& o, const std::string& text) {
  return into_number_between(o.trial_deals, text, 0, 1'000'000);
}

constexpr auto deal_table = std::to_array<setting>({
    {"start-delay", "DURATION", "time that a provider gets to download and seal a market deal", "3d", into_start_delay},
    {"trial-deals", "NUMBER",
     "market deals that a provider gets until one of its copies has been read back, unless it is named; 0 means no "
     "limit",
     "4", into_trial_deals},
});

} // namespace

std::vector<setting> with_deal_settings(std::span<const setting> others) {
  std::vector<setting> all{others.begin(), others.end()};
  const auto place = std::ranges::find(all, std::string_view{"providers"}, &setting::name);
  all.insert(place, deal_table.begin(), deal_table.end());
  return all;
}

std::map<std::string, std::string> deal_settings_in_force(const node_options& options) {
  const auto delay = options.start_delay != 0 ? options.start_delay : deal_policy{}.start_delay;
  return {{"start-delay", std::to_string(delay) + "epochs"}, {"trial-deals", std::to_string(options.trial_deals)}};
}

} // namespace weir

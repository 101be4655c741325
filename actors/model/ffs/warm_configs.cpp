#include "actors/model/ffs/warm_configs.hpp"

#include "messages/types/text.hpp"

#include <algorithm>

namespace weir::ffs {

std::string warm_config_note(const cold_config& config) {
  const cold_config standard;
  const auto has_miner = [](const std::vector<address>& ids) {
    return std::ranges::any_of(ids, [](const address& id) { return id.kind() != address::protocol::delegated; });
  };
  std::vector<std::string> ignored{"cold.dealMinDuration"};
  for (const auto& [name, is_set] :
       {std::pair{"cold.dealStartOffset", config.deal_start_offset != standard.deal_start_offset},
        {"cold.renew", config.renew},
        {"cold.renewThreshold", config.renew_threshold != 0},
        {"cold.maxPrice", !config.max_price.zero()},
        {"cold.address", !config.wallet.empty()},
        {"cold.fastRetrieval", !config.fast_retrieval},
        {"cold.verifiedDeal", config.verified_deal},
        {"the market providers in cold.trustedMiners", has_miner(config.trusted_miners)},
        {"the market providers in cold.excludedMiners", has_miner(config.excluded_miners)}})
    if (is_set)
      ignored.emplace_back(name);
  return "The copies go to warm storage. They are rented until cold storage is disabled, and their cost in USDFC "
         "counts for this instance. These settings do not apply to them: "
         + join_with(ignored, ", ") + ".";
}

} // namespace weir::ffs

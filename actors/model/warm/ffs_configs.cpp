#include "actors/model/warm/ffs_configs.hpp"

#include "actors/model/warm/storage_rules.hpp"
#include "messages/types/text.hpp"

#include <algorithm>

namespace weir::ffs {

namespace {

/// A warm copy meets every duration, renewal and kind of retrieval, because it stays readable until it is removed.
std::string market_only_fields(const cold_config& config) {
  const auto is_miner = [](const address& id) { return id.kind() != address::protocol::delegated; };
  std::vector<std::string> names;
  for (const auto& [name, is_set] :
       {std::pair{"cold.dealStartOffset", config.deal_start_offset != cold_config{}.deal_start_offset},
        {"cold.maxPrice", !config.max_price.zero()},
        {"cold.address", !config.wallet.empty()},
        {"cold.verifiedDeal", config.verified_deal},
        {"a market provider in cold.trustedMiners", std::ranges::any_of(config.trusted_miners, is_miner)}})
    if (is_set)
      names.emplace_back(name);
  return join_with(names, ", ");
}

} // namespace

std::string warm_config_note(const cold_config& config) {
  const auto fields = market_only_fields(config);
  return "The copies go to warm storage. They are rented until cold storage is disabled, and their cost in USDFC "
         "counts for this instance."
         + (fields.empty() ? "" : " These settings do not apply to them: " + fields + ".");
}

status check_warm_config(const records::reader& state, const archive_context* archive, const cold_config& config,
                         const token_amount& max_price) {
  const auto fields = market_only_fields(config);
  if (!config.enabled || (fields.empty() && max_price.zero()))
    return {};
  WEIR_TRY(const bool is_warm, warm::resolves_to_warm(state, archive, config.storage));
  if (!is_warm)
    return {};
  if (fields.empty())
    return fail(errc::invalid_argument,
                "The instance's scheduler has a `max-price` in FIL, which cannot limit warm copies. Set "
                "cold.storage=market, or have the operator remove it and use `weir warm budget`.");
  return fail(errc::invalid_argument,
              "Warm copies cannot meet " + fields + ". Reset that, or set cold.storage=market.");
}

} // namespace weir::ffs

#include "messages/types/ffs_config.hpp"

#include <algorithm>
#include <tuple>

namespace weir::ffs {

namespace {

error no(std::string words, std::string value = {}, std::string limit = {}) {
  return fail(errc::invalid_argument, std::move(words), std::move(value), std::move(limit));
}

template <class T>
std::size_t twice(std::vector<T> list) {
  std::sort(list.begin(), list.end());
  return static_cast<std::size_t>(list.end() - std::unique(list.begin(), list.end()));
}

bool is_country(const std::string& code) {
  return code.size() == 2 && std::all_of(code.begin(), code.end(), [](char c) { return c >= 'A' && c <= 'Z'; });
}

status check_hot(const hot_config& hot) {
  if (hot.enabled && hot.add_timeout == 0)
    return no("hot.addTimeout must be at least 1 second.", "0", "1");
  if (hot.unfreeze_max_price.negative())
    return no("hot.unfreezeMaxPrice cannot be negative.", hot.unfreeze_max_price.decimal(), "0");
  if (!hot.unfreeze_max_price.zero() && !hot.allow_unfreeze)
    return no("hot.unfreezeMaxPrice requires hot.allowUnfreeze.", hot.unfreeze_max_price.decimal());
  return {};
}

template <class T>
status check_list(const std::string& name, const std::vector<T>& list, const config_limits& limits) {
  if (list.size() > limits.most_listed)
    return no(name + " has too many entries.", std::to_string(list.size()), std::to_string(limits.most_listed));
  return twice(list) == 0 ? status{} : no(name + " contains a duplicate entry.");
}

status check_lists(const cold_config& cold, const config_limits& limits) {
  WEIR_CHECK(check_list("cold.excludedMiners", cold.excluded_miners, limits));
  WEIR_CHECK(check_list("cold.trustedMiners", cold.trusted_miners, limits));
  WEIR_CHECK(check_list("cold.countryCodes", cold.country_codes, limits));
  for (auto& code : cold.country_codes)
    if (!is_country(code))
      return no("cold.countryCodes must contain codes of two capital letters (ISO 3166-1).", code, "CH");
  for (auto& miner : cold.trusted_miners)
    if (std::find(cold.excluded_miners.begin(), cold.excluded_miners.end(), miner) != cold.excluded_miners.end())
      return no("cold.trustedMiners must not contain a provider that is also in cold.excludedMiners.");
  return {};
}

/// 1,278 days: the chain takes no longer deal, providers none that ends later from now.
constexpr epoch_delta latest_end = 3'680'640;
/// 30 days: what starts later would hold up its job, and its money, for a provider that has long forgotten it.
constexpr epoch_delta latest_start = 86'400;

status check_timeout(const char* name, epoch_delta timeout, epoch_delta most) {
  if (timeout < 0)
    return no(std::string{name} + " cannot be negative.", std::to_string(timeout), "0");
  if (timeout > most)
    return no(std::string{name} + " is too long and would never take effect.", std::to_string(timeout),
              std::to_string(most));
  return {};
}

/// What no provider can take is refused here: the escrow is filled before one is asked.
status check_times(const cold_config& cold, const config_limits& limits) {
  auto text = [](epoch_delta d) { return std::to_string(d); };
  auto [duration, start] = std::tuple{cold.deal_min_duration, cold.deal_start_offset};
  if (start <= 0)
    return no("cold.dealStartOffset must be at least 1 epoch.", text(start), "1");
  if (start > latest_start)
    return no("cold.dealStartOffset is too long: a deal must start within 30 days.", text(start), text(latest_start));
  if (duration < limits.least_duration)
    return no("cold.dealMinDuration is too short.", text(duration), text(limits.least_duration));
  if (duration > latest_end - start)
    return no("cold.dealMinDuration is too long: together with cold.dealStartOffset it must not exceed 1278 days.",
              text(duration), text(latest_end - start));
  WEIR_CHECK(check_timeout("cold.dealTimeout", cold.deal_timeout, latest_end));
  // At its start a deal that is not active has failed, in whatever state it is.
  WEIR_CHECK(check_timeout("cold.acceptTimeout", cold.accept_timeout, start));
  WEIR_CHECK(check_timeout("cold.publishTimeout", cold.publish_timeout, start));
  return check_timeout("cold.sealTimeout", cold.seal_timeout, start);
}

status check_renewal(const cid_config& config) {
  auto& cold = config.cold;
  if (!cold.renew)
    return {};
  if (!cold.enabled)
    return no("cold.renew requires cold.enabled.");
  if (!config.hot.enabled)
    return no("cold.renew requires hot.enabled, because deals are renewed from the hot copy.");
  if (cold.renew_threshold <= 0)
    return no("cold.renewThreshold must be at least 1 epoch when cold.renew is set.",
              std::to_string(cold.renew_threshold), "1");
  if (cold.renew_threshold >= cold.deal_min_duration)
    return no("cold.renewThreshold must be less than cold.dealMinDuration.", std::to_string(cold.renew_threshold),
              std::to_string(cold.deal_min_duration));
  return {};
}

/// In a shared piece the deals are the node's: only their number can be wished for.
status check_sharing(const cold_config& cold) {
  if (!cold.share_piece)
    return {};
  if (!cold.excluded_miners.empty() || !cold.trusted_miners.empty() || !cold.country_codes.empty())
    return no("cold.sharePiece cannot be combined with cold.excludedMiners, cold.trustedMiners or cold.countryCodes.");
  if (!cold.max_price.zero())
    return no("cold.sharePiece cannot be combined with cold.maxPrice.", cold.max_price.decimal(), "0");
  if (cold.verified_deal || cold.renew || !cold.wallet.empty())
    return no("cold.sharePiece cannot be combined with cold.verifiedDeal, cold.renew or cold.address.");
  return {};
}

} // namespace

status check(const cid_config& config, const config_limits& limits) {
  auto& cold = config.cold;
  WEIR_CHECK(check_hot(config.hot));
  WEIR_CHECK(check_renewal(config));
  if (!cold.enabled)
    return {};
  if (cold.rep_factor == 0 || cold.rep_factor > limits.most_copies)
    return no("cold.repFactor is out of range.", std::to_string(cold.rep_factor),
              "1 to " + std::to_string(limits.most_copies));
  if (cold.max_price.negative())
    return no("cold.maxPrice cannot be negative.", cold.max_price.decimal(), "0");
  WEIR_CHECK(check_times(cold, limits));
  WEIR_CHECK(check_lists(cold, limits));
  return check_sharing(cold);
}

status check_override(const std::optional<cid_config>& present, const cid_config& wanted, bool overrides) {
  if (!present || overrides || *present == wanted)
    return {};
  return fail(errc::precondition,
              "The CID already has a different storage config. Push with `override` (--override) to replace it.");
}

} // namespace weir::ffs

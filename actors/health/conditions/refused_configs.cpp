#include "actors/health/conditions/refused_configs.hpp"

#include "actors/health/conditions/owned_condition.hpp"
#include "actors/model/warm/ffs_configs.hpp"
#include "actors/model/warm/storage_rules.hpp"

namespace weir::health {

namespace {

constexpr std::int64_t config_scan_interval_ms = 24 * 3'600'000;
/// For each instance. The next scan finds further ones.
constexpr std::size_t max_suspect_cids = 100;

result<problem> refusal_of(const domain& env, const records::reader& state, const ffs::cold_config& config,
                           const token_amount& max_price = {}) {
  const auto checked = ffs::check_warm_config(state, env.archive.get(), config, max_price);
  if (!checked && checked.error().code != errc::invalid_argument)
    return checked.error();
  return checked ? problem{} : problem{checked.error().code, checked.error().message};
}

} // namespace

refused_configs::refused_configs(const std::vector<ffs::scheduler_options>& schedulers) {
  for (const auto& each : schedulers)
    max_prices_[each.name] = each.max_price;
}

/// A stored config can only become unmet when the node's kind of storage changes, or when its records are replaced.
status refused_configs::scan_if_due(const domain& env, const records::reader& state) {
  WEIR_TRY(const bool is_warm, warm::resolves_to_warm(state, env.archive.get(), storage_choice::inherit));
  const auto now = env.world.wall();
  if (scanned_as_warm_ == is_warm && std::abs(now.value - scanned_.value) < config_scan_interval_ms)
    return {};
  suspects_.clear();
  result<problem> refused = problem{};
  WEIR_CHECK(state.each<ffs::cid_entry>([&](const records::stored<ffs::cid_entry>& row) {
    refused = refusal_of(env, state, row.value.config.cold);
    if (refused && refused->any() && suspects_[row.value.instance].size() < max_suspect_cids)
      suspects_[row.value.instance].push_back(row.value.cid);
    return refused.ok();
  }));
  WEIR_CHECK(to_status(refused));
  scanned_as_warm_ = is_warm;
  scanned_ = now;
  return {};
}

result<problem> refused_configs::find_problem(const domain& env, const records::reader& state,
                                              const ffs::instance& tenant) const {
  const auto limit = max_prices_.find(tenant.scheduler);
  WEIR_TRY(auto why,
           refusal_of(env, state, tenant.defaults.cold, limit == max_prices_.end() ? token_amount{} : limit->second));
  if (why.any())
    return problem{why.code, "The default config of the instance " + tenant.name + " is refused. " + why.message};
  const auto suspects = suspects_.find(tenant.id);
  if (suspects == suspects_.end())
    return problem{};
  for (const auto& id : suspects->second) {
    WEIR_TRY(const auto entry, state.find<ffs::cid_entry>({tenant.id, id}));
    WEIR_TRY(why, entry ? refusal_of(env, state, entry->value.config.cold) : problem{});
    if (why.any())
      return problem{why.code, "A part of the config of " + id.text() + " in the instance " + tenant.name
                                   + " is ignored. " + why.message};
  }
  return problem{};
}

result<std::vector<condition>> refused_configs::find(const domain& env, const records::reader& state) {
  std::vector<condition> found;
  WEIR_TRY(const auto instances, state.list<ffs::instance>());
  if (instances.empty())
    return found;
  const std::lock_guard lock{mutex_};
  WEIR_CHECK(scan_if_due(env, state));
  for (const auto& [tenant, written] : instances) {
    WEIR_TRY(auto why, tenant.deleting ? problem{} : find_problem(env, state, tenant));
    if (!why.any())
      continue;
    const trouble cause{"instance",     tenant.id.value,  tenant.name, ffs::owner_of(tenant.id),
                        std::move(why), "weir ffs config"};
    WEIR_TRY(found.emplace_back(), owned_condition(state, condition_code::config_refused, {cause, 1}));
  }
  return found;
}

} // namespace weir::health

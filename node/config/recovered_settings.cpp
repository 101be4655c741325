#include "node/config/recovered_settings.hpp"

#include "actors/model/encryption/archive_records.hpp"
#include "messages/support/log.hpp"
#include "node/config/cluster_policy.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr auto scheduler_limit_names = std::to_array<std::string_view>({"max-price", "selector", "miners"});
/// Only a node that is alone records these.
constexpr auto recovered_member_names = std::to_array<std::string_view>(
    {"keep-free", "min-free", "offload-early", "heartbeat", "heartbeat-interval", "alert-url"});

/// The NAME of `schedulers.NAME.KEY`; empty for any other setting.
std::string scheduler_of_setting(std::string_view name) {
  const auto first = name.find('.'), last = name.rfind('.');
  if (first == last || name.substr(0, first) != schedulers_section)
    return {};
  return std::string{name.substr(first + 1, last - first - 1)};
}

} // namespace

void note_recovered_setting(node_options& options, std::string_view name, const std::string& value) {
  const bool is_limit = scheduler_of_setting(name).empty()
                            ? scope_of(name) == setting_scope::policy
                            : std::ranges::count(scheduler_limit_names, name.substr(name.rfind('.') + 1)) > 0;
  if (is_limit || std::ranges::count(recovered_member_names, name) > 0)
    options.archive.limits[std::string{name}] = value;
}

status apply_recovered_settings(const records::reader& state, node_options& options) {
  WEIR_TRY(const auto stored, state.find<archive_settings>(archive_settings::key));
  if (!stored)
    return {};
  WEIR_TRY(const auto policy, cluster::stored_policy(state));
  auto configured = options.archive.limits;
  for (const auto& limit : stored->value.limits) {
    // A limit must not define a scheduler, which would get the wrong hot layer.
    const auto scheduler = scheduler_of_setting(limit.name);
    // A start that omits the budget must not lift the cap.
    const bool is_last_budget = !limit.is_inherited && limit.name == "budget" && limit.value != "none";
    if (!(limit.is_inherited || is_last_budget) || configured.contains(limit.name) || (policy && scheduler.empty())
        || (!scheduler.empty() && scheduler != default_scheduler && !options.schedulers.contains(scheduler)))
      continue;
    WEIR_CHECK(apply_setting(options, limit.name, limit.value));
    if (is_last_budget)
      configured.emplace(limit.name, limit.value);
    spdlog::info("{} is {}, as before the {}", limit.name, shown_setting(limit.name, limit.value),
                 is_last_budget ? "restart" : "recovery");
  }
  options.archive.limits = configured;
  return {};
}

std::string shown_setting(std::string_view name, const std::string& value) {
  return (name == "heartbeat" || name == "alert-url") && value != "none" ? "(hidden)" : value;
}

} // namespace weir

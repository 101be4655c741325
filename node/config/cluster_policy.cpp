#include "node/config/cluster_policy.hpp"

#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/encryption/stored_settings.hpp"
#include "messages/support/log.hpp"
#include "messages/types/text.hpp"
#include "node/config/tree_settings.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace policy_settings {

using cluster::policy_value;
using cluster::policy_values;

/// The rows of `stored_settings()` have this scope too.
constexpr std::string_view stored_names =
    "versions keep-last keep-hourly keep-daily keep-weekly keep-monthly keep-yearly keep-within";

/// Before a name goes here, consider what happens when the leadership moves to a member that lacks the setting.
constexpr std::string_view member_names =
    // The folder, the listeners and their URLs
    "data api api-url gateway gateway-url auth-url s3 s3-domain s3-url pieces rpc rpc-cert rpc-key public-url "
    "kubo-api kubo-origins cluster-api ipfs-proxy tls-in-front estuary-public "
    // The IPFS network and the gateway
    "swarm swarm-announce swarm-append-announce swarm-no-announce swarm-reachability port-mapping swarm-security "
    "swarm-connections bootstrap share allow-peers fetch-gateways fetch-timeout max-fetch-size private-origins dht "
    "routers ipni dnslink dns-server gateway-public gateway-domains gateway-fetch gateway-cache denylist provide "
    "auto-retrieve-rate "
    // Membership
    "cluster join join-file member-name member-tags role election-timeout replication ack-replicas failure-grace "
    "repair-rate metric-interval cluster-ipfs "
    // The chain and other outside systems
    "devnet devnet-seed devnet-profile chain chain-token-file chain-rate wallet-key-file proxy ca-file "
    "private-webhooks private-providers "
    // Alerts and logs
    "heartbeat heartbeat-interval alert-url notify-desktop log-level journal "
    // The disk and the link
    "keep-free min-free offload-early disk-limit scrub-interval scrub-rate small-block reference-root upload-limit "
    "download-limit bucket-size max-piece "
    // The pace of deals, and FFS
    "start-delay trial-deals hot-layer keep-jobs keep-jobs-for keep-log ffs-share-address";

/// The budget that allows less in the long run. Of equal ones it is that with the shorter period.
bool has_stricter_budget(const node_options& a, const node_options& b) {
  if (a.budget_period == 0 || b.budget_period == 0)
    return a.budget_period != 0;
  const auto periods = [](const node_options& o) { return token_amount{static_cast<std::uint64_t>(o.budget_period)}; };
  return std::pair{a.budget * periods(b), a.budget_period} < std::pair{b.budget * periods(a), b.budget_period};
}

std::string united_exclusions(const node_options& a, const node_options& b) {
  auto all = a.exclude_providers;
  for (const auto& id : b.exclude_providers)
    if (std::ranges::count(all, id) == 0)
      all.push_back(id);
  return provider_list_text(all);
}

/// An empty list allows every provider. So of two lists that have none in common, the first stays.
std::string common_providers(const node_options& a, const node_options& b) {
  auto common = a.providers;
  std::erase_if(common, [&b](const address& id) { return std::ranges::count(b.providers, id) == 0; });
  return provider_list_text(!common.empty() ? common : !a.providers.empty() ? a.providers : b.providers);
}

/// Each row has one of the two functions.
struct policy_setting {
  const char* name;
  bool (*is_stricter)(const node_options& a, const node_options& b) = nullptr;
  std::string (*combine_lists)(const node_options& a, const node_options& b) = nullptr;
};

constexpr auto rows = std::to_array<policy_setting>({
    {"budget", has_stricter_budget},
    {"max-price",
     [](const node_options& a, const node_options& b) {
       return tree_settings(a).limits.max_price < tree_settings(b).limits.max_price;
     }},
    {"max-fee", [](const node_options& a, const node_options& b) { return a.max_fee < b.max_fee; }},
    {"allow-padding", [](const node_options& a, const node_options& b) { return !a.allow_padding && b.allow_padding; }},
    {"providers", nullptr, common_providers},
    {"exclude-providers", nullptr, united_exclusions},
    {"ffs-first-funds",
     [](const node_options& a, const node_options& b) { return a.ffs_first_funds < b.ffs_first_funds; }},
    {"auto-deposit",
     [](const node_options& a, const node_options& b) { return !a.archive.auto_deposit && b.archive.auto_deposit; }},
    {"require-token", [](const node_options& a, const node_options& b) { return a.require_token > b.require_token; }},
});

std::vector<std::string> names() {
  std::vector<std::string> all;
  all.reserve(rows.size());
  for (const auto& row : rows)
    all.emplace_back(row.name);
  return all;
}

/// A policy without `require-token` leaves it to each member, so `true` is the value that it stores.
const std::string& default_text(const std::string& name) {
  static const auto defaults = settings_in_force({.require_token = false});
  return defaults.at(name);
}

result<node_options> options_with(const std::string& name, const std::string& value) {
  node_options options;
  WEIR_CHECK(apply_setting(options, name, value));
  return options;
}

error not_in_policy(const std::string& name) {
  const auto scope = scope_of(name);
  return fail(errc::invalid_argument,
              (scope == setting_scope::member   ? "Each member has this setting in its own configuration."
               : scope == setting_scope::stored ? "The cluster keeps this setting when a member is started with it."
                                                : "There is no such setting.")
                  + (" The policy has " + join_with(names(), ", ") + " and warm-budget."),
              name.substr(0, 64));
}

result<policy_value> parse(const std::string& name, const std::string& value) {
  if (scope_of(name) != setting_scope::policy)
    return not_in_policy(name);
  WEIR_TRY(auto options, options_with(name, value));
  for (auto* list : {&options.providers, &options.exclude_providers}) {
    std::ranges::sort(*list);
    list->erase(std::unique(list->begin(), list->end()), list->end());
  }
  const auto normal = settings_in_force(options).at(name);
  return policy_value{name, value, normal == default_text(name) ? "" : normal};
}

result<policy_values> values_of(const node_options& options) {
  policy_values values;
  for (const auto& [name, text] : options.archive.limits)
    if (scope_of(name) == setting_scope::policy) {
      WEIR_TRY(auto value, parse(name, text));
      values.push_back(std::move(value));
    }
  return values;
}

result<policy_value> stricter(const policy_setting& row, const policy_value& first, const policy_value& second) {
  WEIR_TRY(const auto a, options_with(row.name, first.value));
  WEIR_TRY(const auto b, options_with(row.name, second.value));
  if (row.combine_lists != nullptr)
    return parse(row.name, row.combine_lists(a, b));
  return row.is_stricter(b, a) ? second : first;
}

result<policy_values> strictest(const std::vector<policy_values>& given) {
  policy_values all;
  for (const auto& row : rows) {
    std::optional<policy_value> kept;
    for (const auto& values : given)
      if (const auto* value = cluster::find_value(values, row.name)) {
        WEIR_TRY(kept, stricter(row, kept.value_or(*value), *value));
      }
    if (kept && cluster::is_kept_in_policy(*kept))
      all.push_back(*kept);
  }
  return all;
}

/// A policy that cannot be read allows no deal that costs anything, and no gift.
cluster::spending_settings spending(const records::reader& state, const node_options& own) {
  const auto options = options_in_force(state, own);
  if (!options) {
    spdlog::error("cluster: cannot read the policy: {}", to_string(options.error()));
    return {
        .budget = {{}, epochs_per_day}, .limits = tree_settings(own).limits, .max_fee = own.max_fee, .first_funds = {}};
  }
  const auto tree = tree_settings(*options);
  return {tree.deals.budget,      tree.limits,
          tree.wallet.max_fee,    tree.ffs.first_funds,
          options->allow_padding, options->archive.auto_deposit,
          tree.requires_budget};
}

} // namespace policy_settings

setting_scope scope_of(std::string_view name) {
  using namespace policy_settings;
  const auto is_among = [name](std::string_view list) { return std::ranges::count(split_at(list, ' '), name) > 0; };
  if (std::ranges::any_of(rows, [name](const policy_setting& row) { return row.name == name; }))
    return setting_scope::policy;
  if (is_among(stored_names) || std::ranges::count(stored_settings(), name, &stored_setting::name) > 0)
    return setting_scope::stored;
  return is_among(member_names) ? setting_scope::member : setting_scope::undeclared;
}

result<node_options> options_in_force(const records::reader& state, node_options own) {
  WEIR_TRY(const auto policy, cluster::stored_policy(state));
  if (!policy)
    return own;
  const auto configured = own.archive.limits;
  const auto own_token_setting = own.require_token;
  for (const auto& row : policy_settings::rows) {
    if (configured.contains(row.name) && row.name != std::string_view{"require-token"})
      continue;
    const auto* found = cluster::find_value(*policy, row.name);
    WEIR_CHECK(apply_setting(own, row.name, found != nullptr ? found->value : policy_settings::default_text(row.name)));
    if (found == nullptr && row.name == std::string_view{"budget"}) // its default is no explicit `none`
      own.is_budget_waived = false;
  }
  if (own.require_token != true)
    own.require_token = own_token_setting;
  own.archive.limits = configured;
  return own;
}

result<cluster::policy_values> founding_policy(const records::reader& state, node_options own) {
  WEIR_TRY(const auto settings, effective_archive_settings(state, nullptr));
  for (const auto& limit : settings.limits)
    if (limit.is_inherited)
      own.archive.limits.emplace(limit.name, limit.value);
  WEIR_TRY(const auto values, policy_settings::values_of(own));
  return policy_settings::strictest({values});
}

result<cluster::policy_rules> policy_rules_of(const node_options& own) {
  cluster::policy_rules rules;
  rules.names = policy_settings::names();
  WEIR_TRY(rules.own, policy_settings::values_of(own));
  rules.parse = policy_settings::parse;
  rules.strictest = policy_settings::strictest;
  rules.spending = [own](const records::reader& state) { return policy_settings::spending(state, own); };
  return rules;
}

} // namespace weir

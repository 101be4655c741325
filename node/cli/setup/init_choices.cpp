#include "node/cli/setup/init_choices.hpp"

#include "actors/collections/default_versions.hpp"
#include "actors/model/warm/payer.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/cli/setup/market_price.hpp"
#include "node/cli/setup/questions.hpp"
#include "node/cli/setup/vault_choice.hpp"
#include "node/config/version_settings.hpp"
#include "storage/support/text_file.hpp"

#include <unistd.h>

namespace weir::cli {

namespace init_questions {

constexpr const char* default_storage = "market";
constexpr const char* named_keep_free = "20GiB";
constexpr const char* named_min_free = "5GiB";

status check_network(const std::string& answer) {
  if (answer == "devnet" || answer == "none" || find_network(answer) != nullptr
      || (!answer.empty() && try_setting("chain", answer)))
    return {};
  return fail(errc::usage, "The network must be mainnet, calibration, devnet, none, or an http or https URL.");
}

status check_rent_budget(const std::string& answer) {
  if (answer == "none" || (ascii_lower(answer).ends_with("usdfc") && warm::parse_usdfc(answer)))
    return {};
  return fail(errc::usage,
              "Warm storage is paid in USDFC. Give the most rent and fees for a month, such as 5USDFC, or none.");
}

/// The options as they would be without any further answer.
result<node_options> options_so_far(context& c, setting_list chosen) {
  WEIR_CHECK(add_overrides(c, chosen));
  return options_in(toml_text(chosen));
}

status add_network(context& c, const std::string& network, init_choices& all) {
  all.network = find_network(network);
  if (all.network == nullptr) {
    if (c.given().has("chain"))
      return fail(errc::usage, "--chain goes with --network mainnet or calibration. Give any other URL to --network.");
    if (network != "none")
      all.settings.emplace_back(network == "devnet" ? "devnet" : "chain", network == "devnet" ? "true" : network);
    return {};
  }
  all.settings.emplace_back("chain", c.given().get("chain", std::string{all.network->endpoint}));
  WEIR_TRY(const auto options, options_so_far(c, all.settings));
  if (options.chain == all.network->endpoint)
    all.settings.emplace_back("chain-rate", public_gateway_rate);
  if (all.invitation.empty()) // whatever the endpoint calls itself
    all.settings.emplace_back("require-token", "true");
  return {};
}

result<std::string> add_storage(context& c, const std::string& network, init_choices& all) {
  std::string kind = all.network != nullptr ? "warm" : default_storage;
  if (!c.given().has("storage") && network == "none")
    return kind;
  if (c.given().has("storage") || all.network == nullptr) {
    const auto check_kind = [](const std::string& answer) { return try_setting("storage", answer); };
    const question which{"storage", "Which storage? market is sealed for a fixed term; warm is rented by the day.",
                         kind, false, check_kind};
    WEIR_TRY(kind, answer_to(c, which));
  }
  if (kind != default_storage || c.given().has("force")) // a data folder that is kept may have another kind
    all.settings.emplace_back("storage", kind);
  if (kind == "warm") // only market deals are paid from an instance's address
    all.settings.emplace_back("ffs-first-funds", "0FIL");
  return kind;
}

status add_market_budget(context& c, const std::string& network, init_choices& all) {
  const bool is_real = network != "devnet";
  const question budget{"budget", "How much may deals cost? Give AMOUNT/DURATION, such as 10FIL/30d, or none.",
                        is_real ? "" : "none", is_real,
                        [](const std::string& answer) { return try_setting("budget", answer); }};
  std::string answer; // as for warm storage, an option is checked before the chain is asked
  if (c.given().has("budget") || !is_interactive(c)) {
    WEIR_TRY(answer, answer_to(c, budget));
  }
  WEIR_TRY(const auto options, options_so_far(c, all.settings));
  if (!options.chain.empty() && is_interactive(c)) // a script would wait for a price that nobody reads
    show_market_price(c, options);
  if (answer.empty()) {
    WEIR_TRY(answer, answer_to(c, budget));
  }
  all.settings.emplace_back("budget", answer);
  return {};
}

/// A person sees the prices before the question, and a script has its option checked before the chain is asked.
status add_rent_budget(context& c, const std::string& network, init_choices& all) {
  const bool is_real = network != "devnet";
  const question budget{"budget", "How much may rent and fees cost a month? Give an amount, such as 5USDFC, or none.",
                        is_real ? "" : "none", is_real, check_rent_budget};
  if (c.given().has("budget") || !is_interactive(c)) {
    WEIR_TRY(all.rent_budget, answer_to(c, budget));
  }
  WEIR_TRY(const auto options, options_so_far(c, all.settings));
  if (!options.chain.empty())
    WEIR_CHECK(show_warm_prices(c, options, all.network));
  if (all.rent_budget.empty()) {
    WEIR_TRY(all.rent_budget, answer_to(c, budget));
  }
  return {};
}

status add_auto_deposit(context& c, init_choices& all) {
  WEIR_TRY(const auto options, options_so_far(c, all.settings));
  const bool is_possible = !all.rent_budget.empty() && all.rent_budget != "none";
  const bool is_requested = c.given().has("auto-deposit") || options.archive.auto_deposit;
  if (is_requested && !is_possible)
    return fail(errc::usage, "--auto-deposit needs warm storage and a finite budget, such as --budget 5USDFC.");
  if (is_requested
      || (is_possible && all.makes_offers
          && is_confirmed(c, "Should the node deposit the USDFC that arrives at its address? It spends at most the "
                             "budget on new data.")))
    all.settings.emplace_back("auto-deposit", "true");
  return {};
}

bool is_joining(const parsed& given) {
  return given.has("join") || given.has("join-file");
}

/// A command whose options have answered the main questions gets no optional ones.
bool has_asked(context& c) {
  const auto& given = c.given();
  if (is_joining(given))
    return !given.has("network") || !given.has("swarm");
  const bool has_storage = given.has("storage") || find_network(given.get("network")) != nullptr;
  return !given.has("network") || (given.get("network") != "none" && !(has_storage && given.has("budget")));
}

/// What goes with `keep-free` on a named network: `min-free` is a quarter of it, up to its usual size. `--set` changes
/// only the setting that it names, so it gets neither.
status add_disk_limits(context& c, const std::string& keep_free, setting_list& chosen) {
  node_options options;
  WEIR_CHECK(apply_setting(options, "keep-free", keep_free));
  const auto overrides = [](const std::string& text) { return text.starts_with("keep-free="); };
  if (std::ranges::any_of(c.given().all("set"), overrides)) {
    c.note("`--set keep-free` does not set `min-free` and `offload-early`. `--keep-free SIZE` chooses all three.");
    return {};
  }
  if (options.keep_free == 0)
    return {};
  WEIR_TRY(const auto usual, parse_size(named_min_free));
  const auto quarter = options.keep_free / 4;
  chosen.emplace_back("min-free", quarter >= usual ? named_min_free : std::to_string(quarter >> 20U) + "MiB");
  chosen.emplace_back("offload-early", "true");
  return {};
}

status add_keep_free(context& c, const std::string& network, bool has_vault, setting_list& chosen) {
  const bool has_holders = find_network(network) != nullptr || (network == "none" && has_vault);
  if (!c.given().has("keep-free") && has_holders) {
    chosen.emplace_back("keep-free", named_keep_free);
    return network == "none" ? status{} : add_disk_limits(c, named_keep_free, chosen);
  }
  if (!c.given().has("keep-free") && (network == "none" || !has_asked(c)))
    return {};
  const question size{"keep-free",
                      "Is the data larger than the disk? Give the space to keep free, such as 20GiB, and the node "
                      "deletes its own copies of data that is safe with providers. With none it keeps them all.",
                      "none", false, [](const std::string& answer) {
                        return answer == "none" ? status{} : try_setting("keep-free", answer);
                      }};
  WEIR_TRY(const auto answer, answer_to(c, size));
  if (answer != "none")
    chosen.emplace_back("keep-free", answer);
  return find_network(network) != nullptr ? add_disk_limits(c, answer, chosen) : status{};
}

status add_heartbeat(context& c, setting_list& chosen) {
  if (!c.given().has("heartbeat") && !has_asked(c))
    return {};
  const question url{"heartbeat",
                     "A node that is down sends no alert. Which URL should get its heartbeat? Give that of a push "
                     "monitor, such as Healthchecks or Uptime Kuma, or none.",
                     "none", false, [](const std::string& answer) { return try_setting("heartbeat", answer); }};
  WEIR_TRY(const auto answer, answer_to(c, url));
  if (answer != "none")
    chosen.emplace_back("heartbeat", answer);
  return {};
}

/// Empty without --join and --join-file.
result<std::string> read_invitation(const parsed& given) {
  if (!is_joining(given))
    return given.has("swarm")
               ? result<std::string>{fail(errc::usage, "--swarm goes with --join. For a first member, pass "
                                                       "--set swarm=MULTIADDR --set cluster=true.")}
               : std::string{};
  if (given.has("join") && given.has("join-file"))
    return fail(errc::usage, "Give only one of --join and --join-file.");
  if (given.has("budget") || given.has("storage") || given.has("auto-deposit"))
    return fail(errc::usage, "A member inherits the budget, the kind of storage and auto-deposit, so leave them out. "
                             "`weir cluster policy` shows the cluster's limits.");
  WEIR_TRY(const auto text,
           given.has("join") ? result<std::string>{given.get("join")} : read_user_file(given.get("join-file")));
  const auto first = text.find_first_not_of(" \t\r\n");
  if (first == std::string::npos)
    return fail(errc::usage, "The invitation is empty. Get one with `weir cluster invite` on a member.");
  return text.substr(first, text.find_last_not_of(" \t\r\n") - first + 1);
}

/// The default name of a member is that of its data folder, which is the same on every machine without --data.
status add_membership(context& c, setting_list& chosen) {
  const question swarm{"swarm", "On which address should this member listen for the others?", "/ip4/0.0.0.0/tcp/4001",
                       false, [](const std::string& answer) { return try_setting("swarm", answer); }};
  WEIR_TRY(const auto address, answer_to(c, swarm));
  chosen.emplace_back("swarm", address);
  std::array<char, 256> host{};
  if (!c.given().has("data") && ::gethostname(host.data(), host.size() - 1) == 0
      && try_setting("member-name", host.data()))
    chosen.emplace_back("member-name", host.data());
  return {};
}

/// A rule in the configuration replaces the whole default. `--set` changes only the part that it names.
void add_default_retention(context& c, setting_list& chosen) {
  const auto changes_retention = [](const std::string& text) {
    node_options o;
    const auto equals = text.find('=');
    const auto name = text.substr(0, equals);
    return equals != std::string::npos && version_settings_in_force(o).contains(name)
           && apply_setting(o, name, text.substr(equals + 1)) && o.versions.on != false;
  };
  constexpr auto rule = collections::default_retention;
  if (std::ranges::any_of(c.given().all("set"), changes_retention))
    chosen.insert(chosen.end(), {{"keep-within", std::to_string(rule.within_s / 86'400) + "d"},
                                 {"keep-monthly", std::to_string(rule.monthly)},
                                 {"keep-yearly", std::to_string(rule.yearly)}});
}

/// What only a first node chooses. A member inherits it.
status add_payment(context& c, const std::string& network, init_choices& all) {
  WEIR_TRY(const auto kind, add_storage(c, network, all));
  if (c.given().has("budget") || network != "none")
    WEIR_CHECK(kind == "warm" ? add_rent_budget(c, network, all) : add_market_budget(c, network, all));
  return add_auto_deposit(c, all);
}

} // namespace init_questions

result<init_choices> choose_settings(context& c, const std::filesystem::path& data) {
  using namespace init_questions;
  init_choices all;
  auto& chosen = all.settings;
  chosen.emplace_back("data", data.string());
  WEIR_TRY(all.invitation, read_invitation(c.given()));
  WEIR_TRY(const auto network,
           answer_to(c, {"network",
                         "Which network? Give mainnet, calibration for the test network, the URL of a Lotus node or "
                         "gateway, devnet for a simulation that protects nothing, or none.",
                         "", true, check_network}));
  WEIR_CHECK(add_network(c, network, all));
  all.makes_offers = is_interactive(c) && (all.network != nullptr || has_asked(c));
  if (!all.invitation.empty() && c.given().has("vault"))
    return fail(errc::usage, "A member shares the cluster's vaults, so leave --vault out.");
  WEIR_CHECK(all.invitation.empty() ? add_payment(c, network, all) : add_membership(c, chosen));
  WEIR_CHECK(add_heartbeat(c, chosen));
  if (network != "none")
    WEIR_CHECK(add_keep_free(c, network, false, chosen));
  WEIR_TRY(all.vault,
           choose_vault(c, all.invitation.empty() && (all.makes_offers || (is_interactive(c) && network == "none")),
                        network != "none"));
  if (network == "none")
    WEIR_CHECK(add_keep_free(c, network, !all.vault.empty(), chosen));
  if (!all.vault.empty() && network == "none" && !c.given().has("storage")) // its pieces then suit a later network
    chosen.emplace_back("storage", "warm");
  if (all.invitation.empty())
    add_default_retention(c, chosen);
  WEIR_CHECK(add_overrides(c, chosen));
  return all;
}

} // namespace weir::cli

#include "node/cli/setup/init.hpp"

#include "actors/model/warm/payer.hpp"
#include "adapters/json/build.hpp"
#include "adapters/json/writer.hpp"
#include "messages/types/text.hpp"
#include "node/cli/commands/node_log.hpp"
#include "node/cli/commands/shared.hpp"
#include "node/cli/setup/config_text.hpp"
#include "node/config/default_file.hpp"
#include "node/config/options.hpp"
#include "node/runtime/runtime.hpp"
#include "storage/support/file.hpp"
#include "storage/support/folder_checks.hpp"

#include <algorithm>
#include <csignal>
#include <iostream>

#include <unistd.h>

namespace weir::cli {

namespace init_command {

namespace fs = std::filesystem;

struct choices {
  setting_list settings;
  std::string rent_budget{}; ///< of warm storage; the node's records have it, and not the file
};

constexpr std::string_view default_storage = "market";

struct question {
  std::string option, text;
  std::string suggestion;  ///< the answer of an empty line
  bool is_required = true; ///< a script must give the option, instead of getting the suggestion
  std::function<status(const std::string&)> check;
};

/// Takes the answer from the option, or else from the terminal.
result<std::string> answer_to(context& c, const question& q) {
  if (c.given().has(q.option)) {
    if (const auto checked = q.check(c.given().get(q.option)); !checked)
      return fail(errc::usage, "--" + q.option + ": " + checked.error().message);
    return c.given().get(q.option);
  }
  if (::isatty(STDIN_FILENO) != 1) {
    if (q.is_required)
      return fail(errc::usage, "Pass --" + q.option + ", or run the command at a terminal. " + q.text);
    return q.suggestion;
  }
  for (std::string line;;) {
    c.err() << q.text << (q.suggestion.empty() ? "" : " [" + q.suggestion + "]") << "\n> " << std::flush;
    if (!std::getline(std::cin, line))
      return fail(errc::cancelled, "The input ended. Nothing was written.");
    auto answer = trim_spaces(line).empty() ? q.suggestion : std::string{trim_spaces(line)};
    const auto checked = q.check(answer);
    if (checked)
      return answer;
    c.note(checked.error().message);
  }
}

status check_network(const std::string& answer) {
  if (answer == "devnet" || answer == "none" || (!answer.empty() && try_setting("chain", answer)))
    return {};
  return fail(errc::usage, "The network must be devnet, none, or an http or https URL.");
}

status check_rent_budget(const std::string& answer) {
  if (answer == "none" || (ascii_lower(answer).ends_with("usdfc") && warm::parse_usdfc(answer)))
    return {};
  return fail(errc::usage,
              "Warm storage is paid in USDFC. Give the most rent and fees for a month, such as 5USDFC, or none.");
}

status add_deal_settings(context& c, const std::string& network, choices& chosen) {
  std::string kind{default_storage};
  if (c.given().has("storage") || network != "none") {
    const auto check_kind = [](const std::string& answer) { return try_setting("storage", answer); };
    const question which{"storage", "Which storage? market is sealed for a fixed term; warm is rented by the day.",
                         kind, false, check_kind};
    WEIR_TRY(kind, answer_to(c, which));
    if (kind != default_storage || c.given().has("force")) // a data folder that is kept may have another kind
      chosen.settings.emplace_back("storage", kind);
    if (kind == "warm")
      chosen.settings.emplace_back("warm-wait", "1d");
  }
  if (!c.given().has("budget") && network == "none")
    return {};
  const bool is_real = network != "devnet";
  question budget{"budget", "How much may deals cost? Give AMOUNT/DURATION, such as 10FIL/30d, or none.",
                  is_real ? "" : "none", is_real,
                  [](const std::string& answer) { return try_setting("budget", answer); }};
  if (kind == "warm") {
    budget.text = "How much may rent and fees cost a month? Give an amount, such as 5USDFC, or none.";
    budget.check = check_rent_budget;
  }
  WEIR_TRY(const auto answer, answer_to(c, budget));
  if (kind == "warm")
    chosen.rent_budget = answer;
  else
    chosen.settings.emplace_back("budget", answer);
  return {};
}

/// A command whose options have answered the main questions gets no optional ones.
bool has_asked(context& c) {
  const auto& given = c.given();
  return !given.has("network") || (given.get("network") != "none" && !(given.has("storage") && given.has("budget")));
}

status add_keep_free(context& c, const std::string& network, setting_list& chosen) {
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
  return {};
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

result<choices> choose_settings(context& c) {
  WEIR_TRY(const auto data, c.given().has("data") ? result<fs::path>{c.given().get("data")} : default_data_folder());
  node_options expanded;
  WEIR_CHECK(apply_setting(expanded, "data", data.string()));
  std::error_code ignored;
  choices all;
  auto& chosen = all.settings;
  chosen.emplace_back("data", fs::absolute(expanded.data, ignored).string());
  WEIR_TRY(const auto network,
           answer_to(c, {"network",
                         "Which network? Give the URL of a Lotus node or gateway, devnet for a simulation that "
                         "protects nothing, or none.",
                         "", true, check_network}));
  if (network != "none")
    chosen.emplace_back(network == "devnet" ? "devnet" : "chain", network == "devnet" ? "true" : network);
  WEIR_CHECK(add_deal_settings(c, network, all));
  WEIR_CHECK(add_heartbeat(c, chosen));
  WEIR_CHECK(add_keep_free(c, network, chosen));
  chosen.insert(chosen.end(), {{"encrypt", "true"},
                               {"catalog", "true"},
                               {"versions", "true"},
                               {"keep-within", "30d"},
                               {"keep-monthly", "12"},
                               {"keep-yearly", "10"}});
  WEIR_CHECK(add_overrides(c, chosen));
  return all;
}

struct new_wallet {
  std::string words, address;
  std::string warm_address{}; ///< the 0x address, if the node uses warm storage
};

/// Runs the node for a moment, on free loopback ports and without a real network, so that it creates its seed.
result<new_wallet> create_wallet(const node_options& configured, const std::string& rent_budget) {
  node_options options;
  options.data = configured.data;
  options.api = options.gateway = options.pieces = "127.0.0.1:0";
  options.wallet_key_file = configured.wallet_key_file;
  options.devnet = configured.devnet;
  options.devnet_seed = configured.devnet_seed;
  options.devnet_profile = configured.devnet_profile;
  std::signal(SIGPIPE, SIG_IGN);
  log_to_stderr("error");
  WEIR_TRY(const auto running, runtime::start(std::move(options)));
  client node{running->addresses().at("api"), ""};
  WEIR_TRY(const auto wallets, node.get("/wallets"));
  std::string address;
  for (const auto& wallet : wallets["items"].items)
    address = wallet["isDefault"].boolean() ? wallet["addr"].text : address;
  if (address.empty()) {
    WEIR_TRY(const auto made, node.send("POST", "/wallets", one_member("name", "default")));
    address = made["addr"].text;
  }
  WEIR_TRY(const auto seed, node.send("POST", "/wallets/seed/show", R"({"yes":true})"));
  new_wallet wallet{seed["words"].text, address};
  if (!rent_budget.empty())
    WEIR_CHECK(node.send("PUT", "/warm/budget", one_member("amount", rent_budget)));
  if (configured.archive.storage == storage_choice::warm) {
    WEIR_TRY(const auto account, node.get("/warm"));
    wallet.warm_address = account["ethAddress"].text;
  }
  return wallet;
}

void note_next_steps(context& c, const fs::path& file, const node_options& options, const new_wallet& wallet) {
  c.note("Wrote " + file.string() + ". The node keeps its data in " + options.data + ".");
  if (options.chain.empty())
    c.note(options.devnet ? "The devnet's providers live in that folder too, so they are no backup."
                          : "Without a network, the data stays on this machine only.");
  else if (!wallet.warm_address.empty())
    c.note("Send USDFC, and a little FIL for gas, to " + wallet.warm_address
           + ". Once the node runs, `weir wallet deposit` makes the USDFC available for rent.");
  else
    c.note("Send FIL to " + wallet.address
           + " to pay for deals. Once the node runs, `weir doctor` shows what else it needs.");
  if (!wallet.warm_address.empty())
    c.note("New data waits for `warm-wait` to share a piece. `weir status NAME --wait` stores it at once.");
  if (options.heartbeat.empty())
    c.note(
        "To be told when the node is down or data is at risk, set `heartbeat` in that file to a push monitor's URL.");
  c.note("Next, start the node with `weir node`, and back up a folder with `weir sync DIR NAME`.");
}

result<int> run(context& c) {
  WEIR_TRY(const auto file, default_config_file());
  const bool force = c.given().has("force");
  std::error_code code;
  if (!force && fs::exists(file, code))
    return fail(errc::already_exists, "The configuration file exists. Edit it, or pass --force to replace it.",
                file.string());
  WEIR_TRY(const auto chosen, choose_settings(c));
  const auto text = toml_text(chosen.settings);
  WEIR_TRY(const auto options, options_in(text));
  if (!force && !is_blank_folder(options.data))
    return fail(errc::already_exists,
                "The data folder is not empty. Pass another with --data, or pass --force to keep its data and show "
                "its seed words.",
                options.data);
  if (fs::create_directories(file.parent_path(), code); code)
    return os_error(code.value(), "The folder of the configuration cannot be created.", file.parent_path());
  fs::create_directories(fs::path{options.data}.parent_path(), code); // the node reports what is wrong with it
  WEIR_TRY(const auto wallet, create_wallet(options, chosen.rent_budget));

  c.note("Write down these seed words, and keep them away from this machine. They are the only way to recover the "
         "data, and anyone who has them can read it and spend the funds.");
  const auto& funded = wallet.warm_address.empty() ? wallet.address : wallet.warm_address;
  c.print(
      json::object({{"config", file.string()}, {"data", options.data}, {"words", wallet.words}, {"address", funded}}),
      wallet.words);
  if (!c.out().flush())
    return fail(errc::io, "The seed words could not be printed. Run the command again with --force.");
  WEIR_CHECK(write_file_durably(file, as_bytes(text), 0600)); // its URLs may contain tokens
  note_next_steps(c, file, options, wallet);
  return 0;
}

} // namespace init_command

std::vector<command> init_commands() {
  return {{"init",
           "Set up a node. It asks for what the options leave open, prints the seed words, and writes the default "
           "configuration file with encryption, the catalog and versions turned on.",
           "--network devnet --budget 10FIL/30d",
           init_command::run,
           {{"network", "URL|devnet|none", "a Lotus node or gateway, a simulated network, or no deals"},
            {"storage", "KIND", "the kind of deals (default: market)", false, {"market", "warm"}},
            {"budget", "BUDGET",
             "spending cap as in 10FIL/30d; for warm storage a month's rent and fees, as in 5USDFC; or none"},
            {"heartbeat", "URL", "a push monitor that the node requests while no condition is serious (default: none)"},
            {"keep-free", "SIZE", "offload safe data to keep this much of the disk free (default: none)"},
            {"data", "DIR", "folder for all data of the node (default: ~/.local/share/weir)"},
            {"set", "NAME=VALUE", "write this setting of `weir node` too", true},
            {"force", "", "replace the configuration file, and use a data folder that is not empty"}}}};
}

} // namespace weir::cli

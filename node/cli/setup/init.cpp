#include "node/cli/setup/init.hpp"

#include "adapters/http/outbound.hpp"
#include "adapters/json/build.hpp"
#include "adapters/json/writer.hpp"
#include "messages/types/units.hpp"
#include "node/cli/secret_input.hpp"
#include "node/cli/setup/init_choices.hpp"
#include "node/cli/setup/questions.hpp"
#include "node/cli/setup/systemd_service.hpp"
#include "node/cli/setup/vault_choice.hpp"
#include "node/cli/setup/warm_defaults.hpp"
#include "node/cli/support/node_log.hpp"
#include "node/cli/support/shared.hpp"
#include "node/config/default_file.hpp"
#include "node/config/folder_settings.hpp"
#include "node/config/options.hpp"
#include "node/runtime/runtime.hpp"
#include "node/support/folder/folder_parts.hpp"
#include "storage/support/file.hpp"
#include "storage/support/folder_checks.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <ostream>

#include <unistd.h>

namespace weir::cli {

namespace init_command {

namespace fs = std::filesystem;

struct new_wallet {
  std::string words, address;
  std::string warm_address{}; ///< the 0x address, if the node uses warm storage
  std::string vault_note{};
};

/// It is stored in the node's records, and not in the file, so that `weir data-reduction off` lasts.
bool chooses_data_reduction(const node_options& options) {
  return options.archive.storage == storage_choice::warm && options.archive.encrypt.value_or(true)
         && options.archive.data_reduction.value_or(true);
}

/// Runs the node for a moment, on free loopback ports and without a real network, so that it creates its seed and
/// stores its defaults.
result<new_wallet> create_wallet(const node_options& configured, const init_choices& chosen) {
  const auto& rent_budget = chosen.rent_budget;
  node_options options;
  options.data = configured.data;
  options.api = options.gateway = options.pieces = "127.0.0.1:0";
  options.wallet_key_file = configured.wallet_key_file;
  options.devnet = configured.devnet;
  options.devnet_seed = configured.devnet_seed;
  options.devnet_profile = configured.devnet_profile;
  if (!chosen.vault.empty()) // it needs the S3 endpoint
    options.singularity = configured.singularity;
  options.is_init_run = true;
  options.archive.encrypt = configured.archive.encrypt; // so that no default is stored in their place
  options.archive.catalog = configured.archive.catalog;
  options.archive.warm_wait = configured.archive.warm_wait;
  options.versions = configured.versions;
  if (configured.require_token == true) // else another user could read the seed meanwhile
    options.require_token = true;
  WEIR_TRY(const auto running, runtime::start(std::move(options)));
  const auto api = running->addresses().at("api");
  const bool is_open{client{api, ""}.get("/wallets")}; // a recovered folder can require a token too
  client node{api, is_open ? "" : read_admin_token(configured.data)};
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
  if (chooses_data_reduction(configured))
    WEIR_CHECK(node.send("PUT", "/data-reduction", R"({"enabled":true})"));
  if (configured.archive.storage == storage_choice::warm) {
    WEIR_CHECK(set_warm_defaults(node, rent_budget));
    WEIR_TRY(const auto account, node.get("/warm"));
    wallet.warm_address = account["ethAddress"].text;
  }
  if (!chosen.vault.empty())
    wallet.vault_note = add_first_vault(node, chosen.vault);
  return wallet;
}

void note_choices(context& c, const node_options& options) {
  if (options.archive.storage == storage_choice::warm && (options.devnet || !options.chain.empty()))
    c.note("Storage is warm: two providers keep a copy each, prove it daily, and get rent in USDFC. New data "
           "waits for `warm-wait` to share a piece, and `weir status NAME --wait` stores it at once.");
  if (chooses_data_reduction(options))
    c.note("`data-reduction` is on, so that pieces hold fewer bytes than the data. `weir data-reduction off` ends "
           "that.");
  if (options.keep_free != 0)
    c.note("`keep-free` is " + size_text(options.keep_free)
           + ": with less free space, the node deletes its own copies of data that is safe elsewhere.");
  if (options.min_free != 0)
    c.note("`min-free` is " + size_text(options.min_free) + ": new data waits instead of leaving less than that free.");
  if (options.keep_free != 0 && options.offload_early && options.archive.storage == storage_choice::warm)
    c.note("`offload-early` is on: while work waits for room, the node also deletes its own copies of data that two "
           "providers have stored and returned, but not yet proven.");
  if (options.require_token.value_or(!options.devnet))
    c.note("The node requires a token, also from this machine. Your commands find it, and `weir dashboard` prints a "
           "sign-in link.");
  if (options.heartbeat.empty())
    c.note(
        "To be told when the node is down or data is at risk, set `heartbeat` in that file to a push monitor's URL.");
}

void note_funding(context& c, const node_options& options, const init_choices& chosen, const new_wallet& wallet) {
  if (!wallet.vault_note.empty())
    c.note(wallet.vault_note);
  if (options.chain.empty() && !options.devnet && !chosen.vault.empty())
    return;
  if (options.chain.empty())
    c.note(options.devnet ? "The devnet's providers live in the data folder too, so they are no backup."
                          : "Without a network, the data stays on this machine only.");
  else if (wallet.warm_address.empty())
    c.note("Send FIL to " + wallet.address
           + " to pay for deals. Once the node runs, `weir estimate DIR` shows their price, and `weir doctor` what "
             "else it needs.");
  else
    c.note("Send USDFC, and a little FIL for gas, to " + wallet.warm_address + "."
           + std::string{chosen.network != nullptr ? chosen.network->funding : ""}
           + (options.archive.auto_deposit
                  ? " The running node deposits the USDFC by itself."
                  : " Once the node runs, `weir wallet deposit AMOUNT` makes the USDFC available for rent."));
}

/// Words that go to a file or a program are not on the screen, so nobody is asked for them.
status show_words(context& c, const fs::path& file, const node_options& options, const new_wallet& wallet) {
  c.note(
      std::string{
          "Write down these seed words, and keep them away from this machine. They recover the data if the machine is "
          "lost, and anyone who has them can read it"}
      + (options.chain.empty() && !options.devnet ? "." : " and spend the funds."));
  const auto& funded = wallet.warm_address.empty() ? wallet.address : wallet.warm_address;
  restrict_output_file();
  c.print(
      json::object({{"config", file.string()}, {"data", options.data}, {"words", wallet.words}, {"address", funded}}),
      wallet.words);
  if (!c.out().flush())
    return fail(errc::io, "The seed words could not be printed. Run the command again with --force.");
  return is_interactive(c) && ::isatty(STDOUT_FILENO) == 1 ? check_written_words(c, wallet.words) : status{};
}

result<fs::path> chosen_data_folder(context& c) {
  const auto& given = c.given();
  WEIR_TRY(const auto data, given.has("data") || given.has("system")
                                ? result<fs::path>{given.get("data", system_data_folder)}
                                : default_data_folder());
  node_options expanded;
  WEIR_CHECK(apply_setting(expanded, "data", data.string()));
  std::error_code ignored;
  return fs::absolute(expanded.data, ignored);
}

/// A service does not get this command's environment.
status check_service_can_run(const node_options& options) {
  if (std::getenv("WEIR_WALLET_PASSPHRASE") != nullptr)
    return fail(errc::usage, "A service does not get WEIR_WALLET_PASSPHRASE. Put the passphrase into a file, and pass "
                             "--set wallet-key-file=FILE.");
  if (options.proxy == "env")
    return fail(errc::usage, "A service does not get the proxy variables. Give the proxy's URL to --proxy.");
  return {};
}

void note_service_differences(context& c, const node_options& options, bool is_system) {
  if (options.ca_file.empty() && !options.chain.empty() && std::getenv("SSL_CERT_FILE") != nullptr)
    c.note("warning: a service does not get SSL_CERT_FILE. If it needs those authorities, set `ca-file` in the "
           "configuration.");
  const auto own = default_config_file();
  if (std::error_code ignored; is_system && own && fs::exists(*own, ignored))
    c.note("warning: your commands go to the node of " + own->string() + ", until you remove that file.");
}

result<bool> wants_service(context& c, const init_choices& chosen, const node_options& options) {
  if (c.given().has("service") || c.given().has("system")) {
    WEIR_CHECK(check_service_can_run(options));
    return true;
  }
  return chosen.makes_offers && check_service_can_run(options) && has_user_manager()
         && is_confirmed(c, "Should the node run as a systemd service of your user, also while you are logged out?");
}

status join_cluster(node_options options, const std::string& invitation) {
  WEIR_CHECK(http::configure_outbound(options.ca_file, options.proxy));
  options.cluster.join = invitation;
  return runtime::join(std::move(options));
}

/// A member that joins gets no wallet of its own.
result<new_wallet> create_node(const node_options& options, const init_choices& chosen, const std::string& text,
                               const std::optional<service_account>& account) {
  std::error_code ignored; // the node reports what is wrong with its folder
  fs::create_directories(fs::path{options.data}.parent_path(), ignored);
  new_wallet wallet;
  const auto create = [&]() -> status {
    if (chosen.invitation.empty()) {
      WEIR_TRY(wallet, create_wallet(options, chosen));
    } else {
      WEIR_CHECK(join_cluster(options, chosen.invitation));
    }
    return save_folder_settings(options.data, text);
  };
  WEIR_CHECK(account ? run_as(*account, options.data, create) : create());
  return wallet;
}

/// A user's service reports to that user's desktop, unless the configuration has its own choice.
status start_desktop_service(context& c, const fs::path& file, bool force) {
  WEIR_TRY(const auto text, read_user_file(file.string()));
  WEIR_TRY(const auto values, parse_config(text));
  const auto is_choice = [](const auto& value) { return value.first == "notify-desktop"; };
  if (std::ranges::none_of(values, is_choice)) {
    if (const auto added = add_to_config_file(file, {{"notify-desktop", "true"}}); added)
      c.note("The service shows warnings as desktop notifications, which needs the program notify-send. `weir alert "
             "test` tries that.");
    else
      c.note("warning: for desktop notifications, set `notify-desktop = true` in " + file.string() + ". "
             + added.error().message);
  }
  return start_user_service(c, file, force);
}

/// With `account`, the node is that of the packaged unit.
status set_up_node(context& c, const fs::path& file, const std::optional<service_account>& account) {
  const bool force = c.given().has("force");
  std::signal(SIGPIPE, SIG_IGN);
  log_to_stderr("error");
  WEIR_TRY(const auto data, chosen_data_folder(c));
  WEIR_TRY(const auto chosen, choose_settings(c, data));
  const auto text = toml_text(chosen.settings);
  WEIR_TRY(const auto options, options_in(text));
  const bool joins = !chosen.invitation.empty();
  if (joins && !force && is_member_folder(options.data))
    return fail(
        errc::already_exists,
        "The data folder already belongs to a cluster. Pass another with --data, or pass --force to keep it there.",
        options.data);
  if (!joins && !force && !is_blank_folder(options.data)) // a join has its own rule
    return fail(errc::already_exists,
                "The data folder is not empty. Pass another with --data, or pass --force to keep its data and show "
                "its seed words.",
                options.data);
  WEIR_TRY(const bool has_service, wants_service(c, chosen, options));
  std::error_code code;
  if (fs::create_directories(file.parent_path(), code); code)
    return os_error(code.value(), "The folder of the configuration cannot be created.", file.parent_path());
  WEIR_TRY(const auto wallet, create_node(options, chosen, text, account));
  if (joins)
    c.print(json::object({{"config", file.string()}, {"data", options.data}}), "joined the cluster");
  else
    WEIR_CHECK(show_words(c, file, options, wallet));
  // Others may not read it, because its URLs may contain tokens.
  WEIR_CHECK(account ? write_system_config(*account, text) : write_file_durably(file, as_bytes(text), 0600));
  c.note("Wrote " + file.string() + ". The node keeps its data in " + options.data + ".");
  note_choices(c, options);
  if (joins)
    c.note(
        "This member gets the cluster's seed and settings. `weir cluster policy` shows the limits that it inherits.");
  else
    note_funding(c, options, chosen, wallet);
  if (has_service) {
    note_service_differences(c, options, account.has_value());
    WEIR_CHECK(account ? start_system_service(c) : start_desktop_service(c, file, force));
  }
  if (joins)
    c.note(has_service
               ? "`weir cluster peers` lists the members."
               : "Next, start the member with `weir node` or `weir init --service`. It has no vote until then.");
  else
    c.note(account ? "Next, store a folder with `sudo weir sync DIR NAME`. Commands find this node when root runs them."
           : has_service ? "Next, back up a folder with `weir backup DIR`."
                         : "Next, start the node with `weir node` or `weir init --service`, and back up a folder with "
                           "`weir backup DIR`.");
  return {};
}

status add_service_to_node(context& c, const fs::path& file) {
  WEIR_TRY(const auto text, read_user_file(file.string()));
  WEIR_TRY(const auto options, options_in(text));
  WEIR_CHECK(check_service_can_run(options));
  note_service_differences(c, options, false);
  return start_desktop_service(c, file, false);
}

status initialize(context& c) {
  const auto& given = c.given();
  const auto exists = [](const fs::path& file) {
    return fail(errc::already_exists, "The configuration file exists. Edit it, or pass --force to replace it.",
                file.string());
  };
  if (given.has("system")) {
    if (given.has("service"))
      return fail(errc::usage, "Give only one of --service and --system.");
    WEIR_TRY(const auto account, find_service_account());
    if (!given.has("force") && !is_system_config_unused())
      return exists(system_config_file);
    return set_up_node(c, system_config_file, account);
  }
  WEIR_TRY(const auto file, default_config_file());
  if (std::error_code ignored; given.has("force") || !fs::exists(file, ignored))
    return set_up_node(c, file, {});
  const bool is_only_service = given.has("service") && std::ranges::all_of(given.options, [](const auto& option) {
                                 return option.first == "service" || option.first == "yes" || option.first == "json";
                               });
  return is_only_service ? add_service_to_node(c, file) : status{exists(file)};
}

result<int> run(context& c) {
  WEIR_CHECK(initialize(c));
  return 0;
}

} // namespace init_command

std::vector<command> init_commands() {
  return {
      {"init",
       "Set up a node. It asks for what the options leave open, prints the seed words, and writes the default "
       "configuration file. The data folder keeps the answers too. On mainnet and calibration it chooses warm "
       "storage, keep-free, min-free and offload-early.",
       "--network devnet --budget 10FIL/30d",
       init_command::run,
       {{"network", "NAME|URL",
         "mainnet, calibration, the URL of a Lotus node or gateway, devnet for a simulation, or none"},
        {"chain", "URL", "the endpoint of mainnet or calibration (default: Glif's public gateway)"},
        {"storage", "KIND", "the kind of deals (default: market; warm on a named network)", false, {"market", "warm"}},
        {"budget", "BUDGET",
         "spending cap as in 10FIL/30d; for warm storage a month's rent and fees, as in 5USDFC; or none"},
        {"auto-deposit", "", "deposit the USDFC that arrives at the node's address; needs a finite budget"},
        {"heartbeat", "URL", "a push monitor that the node requests while no condition is serious (default: none)"},
        {"keep-free", "SIZE|none",
         "offload safe data to keep this much of the disk free (default: none; 20GiB on a named network, or with only "
         "a vault)"},
        {"vault", "PLACE|none", "also keep the data in this folder, or at s3://BUCKET/PREFIX (default: none)"},
        {"join", "TOKEN", "set up a member of the cluster that made this token with `weir cluster invite`"},
        {"join-file", "FILE", "file with the token for --join, which keeps it out of the process list"},
        {"swarm", "MULTIADDR", "with --join: the address for the other members (default: /ip4/0.0.0.0/tcp/4001)"},
        {"data", "DIR", "folder for all data of the node (default: ~/.local/share/weir)"},
        {"set", "NAME=VALUE", "write this setting of `weir node` too", true},
        {"service", "", "run the node as a systemd service of this user; alone, it does so for a node that is set up"},
        {"system", "", "as root: set up and start the packaged service, with /etc/weir.toml and /var/lib/weir"},
        {"yes", "", "ask nothing; a real network then needs --budget"},
        {"force", "", "replace the configuration file, and use a data folder that is not empty"}}}};
}

} // namespace weir::cli

#include "node/cli/recovery/recover.hpp"

#include "actors/model/warm/account_rules.hpp"
#include "messages/types/text.hpp"
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/cli/interrupt.hpp"
#include "node/cli/local_dates.hpp"
#include "node/cli/recovery/alert_setup.hpp"
#include "node/cli/recovery/chain_options.hpp"
#include "node/cli/recovery/default_setup.hpp"
#include "node/cli/recovery/recovery_report.hpp"
#include "node/cli/recovery/vault_api.hpp"
#include "node/cli/seed_input.hpp"
#include "node/cli/setup/vault_choice.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/resume.hpp"
#include "node/runtime/recovery/node_recovery.hpp"
#include "node/runtime/startup/first_start.hpp"
#include "node/support/wall_clock.hpp"
#include "storage/support/file.hpp"

#include <cstdlib>
#include <fstream>
#include <iostream>

#include <unistd.h>

namespace weir::cli {

namespace {

status read_vault_options(const parsed& given, recovery::recovery_request& request) {
  for (const auto& typed : given.all("vault"))
    if (const auto place = vault_place(typed); std::ranges::count(request.vaults, place) == 0)
      request.vaults.push_back(place);
  for (const std::string name : {"deal", "explorer", "node", "provider-url"})
    if (given.has(name) && !given.has("chain"))
      return fail(errc::usage, "--" + name + " needs --chain URL.");
  request.options.is_quick = given.has("quick");
  if (!given.has("at"))
    return {};
  if (given.has("chain"))
    return fail(errc::usage, "--at selects an earlier catalog of a vault, so it cannot be combined with --chain.");
  WEIR_TRY(request.options.at.value, parse_local_time(given.get("at")));
  return {};
}

status read_recovery_options(const parsed& given, recovery::recovery_request& request) {
  if (!given.has("chain") && !given.has("vault"))
    return fail(errc::usage, "A recovery needs --chain URL, or --vault PLACE.");
  WEIR_CHECK(read_vault_options(given, request));
  if (given.has("set") && (given.has("data") || given.has("dry-run")))
    return fail(errc::usage, "--set cannot be combined with --data or --dry-run, which write no configuration file.");
  if (given.has("deal")) {
    request.options.first_deal = deal_id{parse_number(given.get("deal")).value_or(0)};
    if (request.options.first_deal == deal_id{})
      return fail(errc::usage, "--deal must be the number of a deal on chain.", given.get("deal"));
    request.listing.is_enabled = false;
  }
  for (auto url : given.all("provider-url")) {
    if (url.ends_with('/'))
      url.pop_back();
    if (warm::multiaddr_of(url).empty())
      return fail(errc::usage, "--provider-url must be an http or https URL without a path.", url);
    request.options.provider_urls.push_back(std::move(url));
  }
  request.options.renew_unknown = given.has("renew-unknown");
  request.options.accept_no_catalog = given.has("without-catalog");
  request.options.node_tag = given.get("node");
  request.options.history = given.get("history");
  return {};
}

result<std::string> ask_for_history(context& c, std::istream& terminal,
                                    const std::vector<recovery::history_summary>& histories) {
  c.note("Several histories have changes of their own. A user changed the first one last.");
  for (std::size_t i = 0; i < histories.size(); ++i)
    c.note("  " + std::to_string(i + 1) + ") " + history_text(histories[i]));
  for (std::string line;;) {
    c.err() << "Which one do you want to recover? [1]\n> " << std::flush;
    if (!std::getline(terminal, line))
      return fail(errc::cancelled, "The input ended. Nothing was recovered.");
    const auto answer = trim_spaces(line);
    for (std::size_t i = 0; i < histories.size(); ++i)
      if (answer.empty() || answer == std::to_string(i + 1) || answer == histories[i].id)
        return histories[i].id;
  }
}

/// Standard input may be the file with the words. A background job must not read its terminal.
std::istream* find_user_terminal(std::ifstream& opened) {
  if (::isatty(STDERR_FILENO) != 1)
    return nullptr;
  if (::isatty(STDIN_FILENO) == 1)
    return &std::cin;
  if (::tcgetpgrp(STDERR_FILENO) == ::getpgrp())
    opened.open("/dev/tty");
  return opened.is_open() ? &opened : nullptr;
}

/// The records have credentials, so their folder is private and is removed on every way out.
result<recovery::report> rehearse_in_temporary_folder(const recovery::recovery_request& request) {
  std::error_code code;
  auto scratch = (std::filesystem::temp_directory_path(code) / "weir-recover-XXXXXX").string();
  if (code || ::mkdtemp(scratch.data()) == nullptr)
    return os_error(code ? code.value() : errno, "No temporary folder can be created (check TMPDIR)", scratch);
  const auto remove_scratch = [&scratch] {
    std::error_code ignored;
    std::filesystem::remove_all(scratch, ignored);
  };
  const when_interrupted cleanup{remove_scratch};
  auto found = recovery::rehearse_recovery(request, scratch);
  remove_scratch();
  return found;
}

std::string next_step_text(const recovery::recovery_request& request, const recovery::report& found) {
  if (!request.node.chain.empty())
    return std::string{" Its data is offloaded, and is read from the providers"}
           + (request.vaults.empty() ? "" : " and the vault")
           + ". Nothing is repaired or renewed until you run `weir resume`.";
  return std::string{" It reads its data from the vault, so keep that attached."}
         + (found.is_read_only ? "" : " It writes nothing there until you run `weir resume`.");
}

result<int> run_recovery(context& c) {
  recovery::recovery_request request;
  WEIR_CHECK(read_recovery_options(c.given(), request));
  WEIR_CHECK(prepare_chain_access(c, request));
  const bool is_rehearsal = c.given().has("dry-run");
  default_setup setup;
  if (!is_rehearsal && !c.given().has("data")) {
    WEIR_TRY(setup, prepare_default_setup(c, request));
  }
  WEIR_CHECK(prepare_vault_access(c, request));
  WEIR_TRY(request.passphrase, wallet_secret(c.given().get("wallet-key-file", request.node.wallet_key_file)));
  WEIR_TRY(request.words.words, read_seed_words());
  std::ifstream opened;
  auto* terminal = c.json() ? nullptr : find_user_terminal(opened);
  if (terminal != nullptr)
    request.options.ask_history = [&c, terminal](const auto& all) { return ask_for_history(c, *terminal, all); };
  WEIR_TRY(const auto found, is_rehearsal ? rehearse_in_temporary_folder(request) : recovery::recover_node(request));
  c.json() ? c.object(recovery_json(found)) : print_recovery(c, found);
  if (!found.unknown.empty() && !request.options.renew_unknown)
    c.note("The unknown contents may have been removed on purpose, so they are not renewed. To keep all of them, "
           "repeat the recovery with --renew-unknown. To keep one, run `weir api contents.change ID --copies N`. "
           "Warm copies stay, and cost rent, until their content is removed.");
  if (c.given().has("chain") && !found.limits.contains("budget") && !found.limits.contains("warm-budget"))
    c.note("No budget was recovered. If the node needs one, set it before you resume payments.");
  if (is_rehearsal) {
    c.note("This was a rehearsal. Nothing was changed.");
    return found.has_read_failures || found.has_refusals ? 1 : 0;
  }
  const auto config = setup.file;
  const bool is_new_config = !setup.settings.empty();
  WEIR_CHECK(write_default_setup(c, std::move(setup), found));
  const bool may_ask = is_new_config && ::isatty(STDIN_FILENO) != 0; // a script that supplies the words must not wait
  set_up_alerts(c, config, found.limits, may_ask ? terminal : nullptr);
  c.note(std::string{c.given().has("data") ? "Start the node on this folder." : "Start the node with `weir node`."}
         + next_step_text(request, found));
  return found.has_refusals ? 1 : 0;
}

} // namespace

std::vector<command> recovery_commands() {
  std::vector<command> all{
      {"recover",
       "Rebuild a lost node from the seed words on standard input, and from the chain, a vault or both.",
       "--data ~/new --chain http://127.0.0.1:1234/rpc/v1 < words",
       run_recovery,
       {{"data", "DIR",
         "the new data folder (default: that of the default configuration file, which is written if it is missing)"},
        {"chain", "URL", "the JSON-RPC of a Lotus node or gateway; required without --vault"},
        {"vault", "PLACE", "also read this vault: a folder, or s3://BUCKET/PREFIX", true},
        {"at", "TIME", "with --vault alone: take the catalog that the vault had at this time"},
        {"quick", "", "do not read a vault's folder whole to find damaged files"},
        {"explorer", "URL", "list the deals with this chain explorer, such as https://filfox.info; a gateway needs it"},
        {"deal", "ID", "start from this deal of a piece with a catalog; without --explorer, newer deals are not found"},
        {"node", "TAG", "recover the node whose warm data sets have this tag, if several nodes share the seed"},
        {"provider-url", "URL", "read from the warm provider at this URL, if the registry lacks it or has an old one",
         true},
        {"history", "ID", "recover this history (default: the one that a user changed last)"},
        {"set", "NAME=VALUE", "write this setting to the new configuration file too", true},
        {"dry-run", "", "report what would be recovered, and change nothing; exits with 1 if data is unreadable"},
        {"renew-unknown", "", "also renew the contents that the catalog does not know"},
        {"without-catalog", "", "go on if no catalog is found, although some pieces cannot be read"},
        {"chain-token-file", "FILE", "as for `weir node`"},
        {"chain-rate", "NUMBER", "as for `weir node`"},
        {"private-providers", "", "as for `weir node`"},
        {"wallet-key-file", "FILE", "as for `weir node`"}}},
      resume_command(),
      store_restore_command(),
  };
  std::ranges::move(vault_endpoint_options(), std::back_inserter(all.front().options));
  return all;
}

} // namespace weir::cli

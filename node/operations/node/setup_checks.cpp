#include "node/operations/node/setup_checks.hpp"

#include "actors/model/deals/plan.hpp"
#include "actors/model/providers/domains.hpp"
#include "actors/model/providers/select.hpp"
#include "adapters/http/outbound.hpp"
#include "adapters/json/value.hpp"
#include "messages/types/text.hpp"
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/config/listeners.hpp"
#include "node/config/tree_settings.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::api {

namespace {

constexpr std::int64_t max_clock_skew = 60;       ///< seconds
constexpr std::uint64_t min_free_disk = 1U << 30; ///< bytes

setup_check check_passed(std::string detail) {
  return {{}, check_status::ok, std::move(detail)};
}
setup_check check_skipped(std::string detail) {
  return {{}, check_status::skipped, std::move(detail)};
}
setup_check check_warning(std::string detail, std::string fix) {
  return {{}, check_status::warning, std::move(detail), std::move(fix)};
}
setup_check check_failed(std::string detail, std::string fix) {
  return {{}, check_status::failed, std::move(detail), std::move(fix)};
}

/// The JSON-RPC reply in a response, or null. Lotus sends some errors with a status other than 200.
json::value rpc_reply(const probe_response& response) {
  auto body = response && response->ok() ? json::parse((*response)->body) : json::value{};
  return body ? *body : json::value{};
}

bool refuses_token(const probe_response& response) {
  return response && response->ok() && ((*response)->status == 401 || (*response)->status == 403);
}

/// Gateways do not offer AuthVerify, and accept messages without a token.
bool is_chain_gateway(const setup_facts& f) {
  return rpc_reply(f.token)["error"]["code"].i64() == -32601;
}

/// Leaves out the error's text, which may quote a URL that contains a token.
std::string probe_failure(const result<http::client_response>& response) {
  return response ? "HTTP status " + std::to_string(response->status) : std::string{to_string(response.error().code)};
}

setup_check check_chain(const setup_facts& f) {
  const auto& problem = f.figures.chain_problem;
  if (problem.code == errc::no_network)
    return check_failed("No chain is configured, so no deals are made.",
                        "Start the node with --chain URL or --devnet, or add a vault with `weir vault add NAME DIR`.");
  if (f.head && !rpc_reply(f.head).has("result"))
    return check_failed("The chain endpoint did not return its head (" + probe_failure(*f.head) + ").",
                        refuses_token(f.head) ? "Correct the token; see the next check."
                                              : "Check that Lotus is running and that --chain ends in /rpc/v1.");
  if (problem.code == errc::wrong_network)
    return check_failed(problem.message, "Point --chain at the network of this data folder, or use a new folder.");
  if (problem.code != errc::none)
    return check_failed(problem.message, "Wait until the chain node is in sync (lotus sync wait), then check again.");
  return check_passed("Connected to " + f.figures.network + " at epoch " + std::to_string(f.figures.now.value) + ".");
}

setup_check check_chain_token(const setup_facts& f) {
  const std::string fix =
      "Save the output of `lotus auth create-token --perm write` and pass it with --chain-token-file.";
  if (refuses_token(f.head))
    return check_failed("The chain endpoint refuses the token.", fix);
  if (!f.token)
    return check_skipped(f.options.devnet ? "The embedded devnet needs no token."
                                          : "This check needs a chain endpoint.");
  if (is_chain_gateway(f))
    return check_passed("The endpoint has no permissions of its own, like a gateway.");
  const auto reply = rpc_reply(f.token);
  if (!reply.is_object())
    return check_warning("The permissions could not be read (" + probe_failure(*f.token) + ").",
                         "Confirm that the endpoint accepts Filecoin.MpoolPush.");
  if (std::ranges::any_of(reply["result"].items, [](const json::value& right) { return right.text == "write"; }))
    return check_passed("The token has the write permission.");
  return check_failed(f.options.chain_token_file.empty() ? "No token is configured, so no message can be sent."
                                                         : "The token lacks the write permission.",
                      fix);
}

setup_check check_chain_events(const setup_facts& f) {
  if (!f.events)
    return check_skipped(f.options.devnet ? "The embedded devnet keeps events." : "This check needs a chain endpoint.");
  const auto reply = rpc_reply(f.events);
  if (reply.is_object() && !reply.has("error"))
    return check_passed("The endpoint serves market events.");
  const auto cause = reply.is_object() ? reply["error"]["message"].text.substr(0, 200) : probe_failure(*f.events);
  if (is_chain_gateway(f))
    return check_failed("The gateway serves no market events (" + cause + "), so published deals cannot be found.",
                        "Use an endpoint that offers Filecoin.GetActorEventsRaw.");
  return check_warning("The chain node serves no market events (" + cause + "). Weir scans messages, which is slower.",
                       "Set Events.EnableActorEventsAPI and ChainIndexer.EnableIndexer in Lotus's config.toml.");
}

/// The price of the smallest piece that all chosen providers accept, or zero when there are none.
token_amount smallest_bill(const setup_facts& f) {
  if (!f.providers || !f.providers->ok())
    return {};
  const auto& chosen = (*f.providers)->chosen;
  std::uint64_t size = 0;
  for (const auto& p : chosen)
    size = std::max(size, p.min_piece);
  token_amount per_epoch;
  for (const auto& p : chosen)
    per_epoch = per_epoch + price_per_epoch(p.price, size);
  return per_epoch * token_amount{static_cast<std::uint64_t>(tree_settings(f.options).deals.duration)};
}

setup_check check_funds(const setup_facts& f) {
  if (!f.wallets)
    return check_skipped("This check needs a chain and a node that makes deals.");
  if (!f.wallets->ok())
    return check_failed("Balances cannot be read: " + f.wallets->error().message, "Fix the chain connection first.");
  const auto& all = **f.wallets;
  auto payer = std::ranges::find_if(all, [](const wallet_balance& b) { return b.wallet.is_default; });
  if (payer == all.end())
    return check_failed("The node has no wallet.", "Run `weir wallet new` and send FIL to the address.");
  const auto name = filecoin::to_text(payer->wallet.addr);
  const auto funds = payer->balance + payer->market.available(), needed = smallest_bill(f);
  auto detail = name + " has " + funds.fil() + " available.";
  if (!needed.zero())
    detail += " The smallest piece costs " + needed.fil() + " at today's asks.";
  if (funds.zero() || funds < needed)
    return check_failed(detail, "Send FIL to " + name + ". `weir estimate PATH` shows what your data costs.");
  return check_passed(detail);
}

setup_check check_public_url(const setup_facts& f) {
  const auto& url = f.options.public_url;
  if (public_url_is_unusable(f))
    return check_failed("Providers cannot reach " + url + ", so every deal would fail.",
                        "Expose the --pieces listener and pass its public address with --public-url.");
  if (!f.public_url)
    return check_skipped("This check needs a chain.");
  if (f.public_url->ok() && (*f.public_url)->status == 200)
    return check_passed(url + " answers this machine. Access from outside was not tested.");
  const auto detail = url + "/health does not answer this machine (" + probe_failure(*f.public_url) + ").";
  if (is_local_url(url))
    return check_failed(detail, "Make --public-url lead to the --pieces listener.");
  return check_warning(detail, "Some routers answer only from outside: try the URL from another network. If that "
                               "fails too, forward the port to the --pieces listener.");
}

setup_check check_disk(const setup_facts& f) {
  const auto settings = tree_settings(f.options);
  // Warm pieces are small, and their buckets close after minutes, so the disk only has to hold a piece and its data.
  const auto needed = f.is_warm ? 2 * std::min(settings.pieces.max_piece, max_warm_piece)
                                : settings.buckets.threshold + settings.pieces.max_piece;
  const auto detail = size_text(f.figures.free_bytes) + " free.";
  const auto packing = detail + (f.is_warm ? " Packing a full piece can take " : " Packing a full bucket can take ")
                       + size_text(needed) + ".";
  if (f.figures.free_bytes < std::min(needed, min_free_disk))
    return check_failed(packing, "Free space on the disk of the data folder.");
  if (f.figures.free_bytes < needed)
    return check_warning(packing, "Free space, or lower --bucket-size and --max-piece.");
  return check_passed(detail);
}

setup_check check_clock(const setup_facts& f) {
  const std::string date{f.head && f.head->ok() ? (*f.head)->fields.get("Date").value_or("") : ""};
  const auto theirs = parse_utc(date, "%a, %d %b %Y %H:%M:%S GMT");
  if (!theirs)
    return check_skipped("There is no outside clock to compare with.");
  const auto skew = f.now - *theirs;
  if (std::abs(skew) <= max_clock_skew)
    return check_passed("The clock agrees with the chain endpoint's.");
  return check_failed("The clock is " + std::to_string(std::abs(skew)) + " seconds "
                          + (skew > 0 ? "ahead of" : "behind") + " the chain endpoint's.",
                      "Synchronize both clocks, for example with `timedatectl set-ntp true`.");
}

setup_check check_providers(const setup_facts& f) {
  if (!f.providers)
    return check_skipped("This check needs a chain and a node that makes market deals.");
  if (!f.providers->ok())
    return check_warning("The providers' asks are not known yet.",
                         "The first round of asks can take many minutes on a real network. Check again later.");
  const auto found = (*f.providers)->chosen.size();
  std::vector<std::string> unreadable;
  for (const auto& p : (*f.providers)->chosen)
    if (p.lacks_http_retrieval)
      unreadable.push_back(filecoin::to_text(p.id));
  if (!unreadable.empty())
    return check_warning("These named providers announce no retrieval over HTTP, so their copies cannot be read back: "
                             + join_with(unreadable, ", ") + ".",
                         "Ask them to run booster-http, or remove them from --providers.");
  if (const auto domains = count_domains((*f.providers)->chosen); found >= default_copies && domains < found)
    return check_warning(
        "Registered domains with an eligible provider: " + std::to_string(domains) + ". Some of the "
            + std::to_string(found) + " copies will probably be with the same company.",
        "Compare the hosts in `weir provider ls` with --max-price, --providers and --exclude-providers.");
  if (found >= default_copies)
    return check_passed("There are eligible providers of at least " + std::to_string(default_copies) + " operators.");
  const auto detail = "Operators with an eligible provider: " + std::to_string(found) + ". The default is "
                      + std::to_string(default_copies) + " copies, one for each operator.";
  const std::string fix = "Compare `weir provider ls` with --max-price, --providers and --exclude-providers";
  return found == 0 ? check_failed(detail, fix + ".") : check_warning(detail, fix + ", or add with fewer --copies.");
}

setup_check check_backup(const setup_facts& f) {
  if (!f.recent_backup.empty())
    return check_passed("The newest backup of the node's records is " + f.recent_backup + ".");
  if (f.has_catalog)
    return check_skipped("The catalog keeps the node's records with providers, so they need no copy on another disk.");
  return check_warning("The node's records, such as names, users and settings, have no copy from the last "
                           + std::to_string(max_backup_age_days) + " days outside the data folder.",
                       "Run `weir queue set backup --target DIR --every 1d` with a folder on another disk, and then "
                       "`weir queue run backup`.");
}

setup_check check_services(const setup_facts& f) {
  std::vector<std::string> failing;
  for (const auto& one : f.services)
    if (one.failing > 0)
      failing.push_back((one.is_service ? "The service " + one.name + " is retrying "
                                        : "In the last hour, " + one.name + " has failed on ")
                        + std::to_string(one.failing) + (one.failing == 1 ? " item" : " items")
                        + " (last error: " + one.last_error + ").");
  if (failing.empty())
    return check_passed("No service has work that fails.");
  return check_warning(join_with(failing, " "),
                       "Remove the cause that the error names. `weir debug services` and the log have more.");
}

bool is_on_real_network(const setup_facts& f) {
  return !f.options.chain.empty() && !f.figures.network.starts_with("weir-devnet");
}

setup_check check_access(const setup_facts& f) {
  if (needs_token(f.options, f.options.api))
    return check_passed("Every request to the API needs a token.");
  return check_warning("The API needs no token, so every local process can spend the node's funds. So can every "
                       "visitor, if a proxy or a tunnel forwards to it.",
                       "Start the node without --no-require-token, and without `require-token = false`.");
}

setup_check check_public_routes(const setup_facts& f) {
  if (!f.options.estuary_public.value_or(false))
    return check_passed("Estuary's public routes need a token.");
  return check_warning("Estuary's public routes show the node's totals, its wallet address and its providers to "
                       "anyone who reaches the API.",
                       "Remove `estuary-public` from the configuration, unless a program needs them without one.");
}

} // namespace

std::string_view to_string(check_status status) {
  constexpr std::array<std::string_view, 4> names{"ok", "warning", "failed", "skipped"};
  return names.at(static_cast<std::size_t>(status));
}

bool public_url_is_unusable(const setup_facts& facts) {
  return is_on_real_network(facts) && !facts.options.private_providers && is_local_url(facts.options.public_url);
}

std::vector<setup_check> check_setup(const setup_facts& facts) {
  std::vector<setup_check> checks;
  auto add = [&](std::string_view name, setup_check (*run)(const setup_facts&)) {
    checks.emplace_back(run(facts)).name = name;
  };
  if (facts.needs_vault) {
    add("disk", check_disk);
  } else {
    add("chain", check_chain);
    add("token", check_chain_token);
    add("events", check_chain_events);
    add("funds", check_funds);
    add("public-url", check_public_url);
    add("disk", check_disk);
    add("clock", check_clock);
    add("providers", check_providers);
    add("backup", check_backup);
  }
  add("services", check_services);
  if (!facts.options.is_simulated)
    add("access", check_access);
  if (needs_token(facts.options, facts.options.api))
    add("public-routes", check_public_routes);
  if (const auto note = http::unused_proxy_note(facts.options.chain); !note.empty())
    checks.push_back({"proxy", check_status::warning, note,
                      "Set `proxy` in the configuration to env or to the proxy's URL, or to none if none is needed."});
  return checks;
}

} // namespace weir::api

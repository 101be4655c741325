#include "adapters/devnet/warm/warm_network.hpp"

#include "adapters/devnet/warm/contracts/rails.hpp"
#include "adapters/json/build.hpp"
#include "messages/support/log.hpp"
#include "storage/ethereum/text.hpp"
#include "storage/ethereum/transaction.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>

namespace weir::devnet {

namespace {

constexpr std::string_view usdfc_unit = "USDFC";
constexpr std::size_t max_version_size = 64;

token_amount whole_usdfc(std::uint64_t count) {
  return token_amount{count} * token_amount{1'000'000'000'000'000'000};
}

filecoin::message contract_message(const eth_address& to, std::string_view signature,
                                   const contracts::abi_values& arguments) {
  filecoin::message m;
  m.to = to.to_filecoin();
  m.method = ethereum::invoke_contract_method;
  m.params = ethereum::invoke_params(ethereum::abi_call(signature, arguments));
  return m;
}

/// The switches that are on chain.
warm_provider::switches chain_switches(const contracts::contract_state& state, std::uint64_t id) {
  return {{"silent", state.providers.at(id).silent},
          {"approved", std::ranges::count(state.approved, id) > 0},
          {"endorsed", std::ranges::count(state.endorsed, id) > 0}};
}

filecoin::message switch_message(std::string_view name, bool on, std::uint64_t id) {
  const auto& at = contracts::addresses();
  if (name == "silent")
    return contract_message(at.service, "devnetSetSilent(uint256,bool)", {id, ethereum::abi_value::boolean(on)});
  if (name == "approved")
    return contract_message(at.service, on ? "addApprovedProvider(uint256)" : "devnetUnapproveProvider(uint256)", {id});
  return contract_message(at.endorsements, on ? "addProviderId(uint256)" : "removeProviderId(uint256)", {id});
}

result<std::vector<std::uint64_t>> sets_to_terminate(const contracts::contract_state& state, std::uint64_t provider,
                                                     const std::string& which) {
  std::vector<std::uint64_t> ids;
  for (const auto& [id, set] : state.sets)
    if (set.provider == provider && set.end == 0 && (which == "all" || which == std::to_string(id)))
      ids.push_back(id);
  if (ids.empty() && which != "all")
    return fail(errc::not_found, "The provider has no running data set with this id.", which, "an id, or all");
  return ids;
}

result<std::uint32_t> setting_number(const std::string& text) {
  std::uint32_t number = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (failed != std::errc{} || end != text.data() + text.size())
    return fail(errc::invalid_argument, "The value is not valid for this provider setting.", text, "a 32-bit number");
  return number;
}

result<uint256> upgraded_price(const json::value& given, const token_amount& current) {
  if (given.is_null())
    return uint256::from_amount(current);
  WEIR_TRY(const auto price, parse_usdfc_amount(given.text));
  if (price > whole_usdfc(100'000'000))
    return fail(errc::invalid_argument, "A monthly price can be at most 100000000USDFC.", given.text);
  return uint256::from_amount(price);
}

json::value describe_warm_provider(const contracts::contract_state& state, const warm_provider& provider) {
  auto all = chain_switches(state, provider.id());
  all.insert(provider.settings().begin(), provider.settings().end());
  std::map<std::string, std::string> settings;
  for (const auto& [name, on] : all)
    settings[name] = on ? "on" : "off";
  return json::object({{"id", contracts::provider_name(provider.id())},
                       {"registryId", provider.id()},
                       {"url", provider.url()},
                       {"settings", json::object_of(settings)},
                       {"pieces", provider.shelf().count()},
                       {"uploads", provider.uploads()},
                       {"bytesReceived", provider.traffic().received},
                       {"bytesServed", provider.traffic().served},
                       {"bytesPulled", provider.traffic().pulled},
                       {"offences", provider.offences()},
                       {"blockedRequests", provider.blocked_requests()}});
}

json::value describe_data_set(const contracts::contract_state& state, std::uint64_t id, const contracts::data_set& set,
                              std::uint64_t now) {
  auto pieces = json::array();
  for (const auto& [piece_id, stored] : *set.pieces)
    pieces.items.push_back(json::object({{"id", piece_id},
                                         {"cid", stored.piece.text()},
                                         {"removalScheduled", std::ranges::count(set.removals, piece_id) > 0}}));
  std::map<std::string, std::string> metadata;
  for (const auto& entry : set.metadata)
    metadata[entry.key] = entry.value;
  std::uint64_t proven = 0;
  for (const auto& range : set.proven)
    proven += range.end - range.first;
  const auto rent = set.end == 0 || now < set.end ? contracts::row_of(state.rails, set.rail).rate : token_amount{};
  return json::object({{"id", id},
                       {"provider", contracts::provider_name(set.provider)},
                       {"payer", ethereum::address_text(set.payer)},
                       {"metadata", json::object_of(metadata)},
                       {"end", set.end},
                       {"activation", set.activation},
                       {"provenPeriods", proven},
                       {"rentPerEpoch", rent.decimal()},
                       {"fees", (set.paid_fees + set.pending_fees).decimal()},
                       {"additions", set.addition_calls},
                       {"removals", set.removal_calls},
                       {"nextPieceId", set.next_piece},
                       {"pieces", std::move(pieces)}});
}

json::value describe_payers(const contracts::contract_state& state, std::uint64_t now) {
  auto payers = json::array();
  for (const auto& [owner, held] : state.accounts) {
    const bool is_payee =
        std::ranges::any_of(state.providers, [&payee = owner](const auto& row) { return row.second.payee == payee; });
    if (is_payee || owner == contracts::addresses().pay)
      continue;
    const auto ahead = contracts::forecast(held, now);
    const auto until = ahead.funded_until.u64();
    payers.items.push_back(json::object({{"address", ethereum::address_text(owner)},
                                         {"funds", held.funds.decimal()},
                                         {"available", ahead.available.decimal()},
                                         {"rentPerEpoch", held.lockup_rate.decimal()},
                                         {"fundedUntil", until ? json::scalar(*until) : json::value{}}}));
  }
  return payers;
}

} // namespace

bool is_usdfc_amount(std::string_view text) {
  return text.size() >= usdfc_unit.size()
         && std::ranges::equal(text.substr(text.size() - usdfc_unit.size()), usdfc_unit,
                               [](unsigned char given, char wanted) { return std::toupper(given) == wanted; });
}

result<token_amount> parse_usdfc_amount(std::string_view text) {
  const auto number = text.substr(0, is_usdfc_amount(text) ? text.size() - usdfc_unit.size() : 0);
  // Both tokens have 18 decimals.
  auto amount = token_amount::parse_fil(std::string{number} + "FIL");
  if (number.empty() || number.find_first_not_of("0123456789. ") != std::string_view::npos || !amount
      || *amount > whole_usdfc(1'000'000'000))
    return fail(errc::invalid_argument, "An amount of USDFC must be a number from 0 to a billion, as in 1.5USDFC.",
                std::string{text});
  return amount;
}

result<filecoin::message> mint_message(const address& to, const token_amount& amount) {
  const auto holder = eth_address::from_filecoin(to);
  if (!holder)
    return fail(errc::invalid_argument, "USDFC can only be sent to a 0x or f410 address.");
  WEIR_TRY(const auto word, uint256::from_amount(amount));
  return contract_message(contracts::addresses().token, "mint(address,uint256)", {*holder, word});
}

warm_network::warm_network(loop::uv_loop& loop, chain_node& node, std::vector<filecoin::secret_key> keys,
                           std::filesystem::path folder, block_server serve_blocks, std::function<bool()> clock_runs)
    : node_{node}, folder_{std::move(folder)}, serve_blocks_{std::move(serve_blocks)}, loop_{loop} {
  for (std::uint64_t id = 1; id <= keys.size(); ++id)
    providers_.push_back(std::make_unique<warm_provider>(loop, node, id, std::move(keys[id - 1]),
                                                         folder_ / contracts::provider_name(id)));
  node.listen([this, clock_runs = std::move(clock_runs)](const chain_changes&) {
    for (const auto& provider : providers_)
      provider->on_chain_changed(clock_runs());
  });
}

status warm_network::start_providers() {
  if (stopped_)
    return fail(errc::shutting_down, "The devnet has stopped.");
  if (!providers_.back()->url().empty())
    return {};
  WEIR_CHECK(make_folder(folder_));
  const auto is_provider_url = [this](std::string_view url) {
    return std::ranges::any_of(providers_, [url](const auto& p) { return url.starts_with(p->url() + "/piece/"); });
  };
  for (const auto& provider : providers_)
    WEIR_CHECK(provider->start([this, &holder = *provider](const http::exchange_ptr& x) { serve_blocks_(holder, x); },
                               is_provider_url));
  return {};
}

status warm_network::resume() {
  std::error_code ignored;
  return std::filesystem::exists(folder_, ignored) ? start_providers() : status{};
}

void warm_network::stop() {
  loop_.run([this] { stopped_ = true; });
  for (const auto& provider : providers_)
    provider->stop();
}

std::string warm_network::url_of(std::uint64_t id) {
  if (auto started = start_providers(); !started)
    spdlog::error("devnet: cannot start the warm providers: {}", to_string(started.error()));
  const auto& provider = *providers_.at(id - 1);
  return provider.is("unlisted") ? "" : provider.url();
}

bool warm_network::awaits_proofs() const {
  return contracts::first_proofs_awaited(state())
         && std::ranges::none_of(providers_, [](const auto& provider) { return provider->expects_addition(); });
}

result<warm_network::owner_messages>
warm_network::configure(std::string_view name, const std::vector<std::pair<std::string, std::string>>& changes) {
  auto found =
      std::ranges::find_if(providers_, [&](const auto& p) { return contracts::provider_name(p->id()) == name; });
  if (found == providers_.end())
    return fail(errc::not_found, "The devnet has no warm provider with this name.", std::string{name},
                "warm1 to warm6");
  WEIR_CHECK(start_providers());
  auto& provider = **found;
  auto local = provider.settings(), on_chain = chain_switches(state(), provider.id());
  std::vector<std::uint64_t> ending;
  std::optional<std::uint32_t> block;
  owner_messages messages;
  for (const auto& [key, value] : changes) {
    if (key == "terminate") {
      WEIR_TRY(ending, sets_to_terminate(state(), provider.id(), value));
      continue;
    }
    if (key == "block") {
      WEIR_TRY(block, setting_number(value));
      continue;
    }
    if (key == "skip-ids") {
      WEIR_TRY(const std::uint64_t count, setting_number(value));
      messages.push_back(contract_message(contracts::addresses().service, "devnetSkipPieceIds(uint256,uint256)",
                                          {provider.id(), count}));
      continue;
    }
    if (!local.contains(key) && !on_chain.contains(key))
      return fail(errc::invalid_argument, "A warm provider has no setting with this name.", key,
                  "approved, block, corrupt-retrieval, endorsed, fail-pulls, hang, lagging, lose-answer, no-pulls, "
                  "offline, parking, paused, refuse, refuse-additions, serve, silent, skip-ids, stall-pulls, "
                  "terminate, unlisted");
    if (value != "on" && value != "off")
      return fail(errc::invalid_argument, "The value is not valid for this provider setting.", value, "on or off");
    const bool on = value == "on";
    if (local.contains(key))
      local[key] = on;
    else if (std::exchange(on_chain[key], on) != on)
      messages.push_back(switch_message(key, on, provider.id()));
  }
  WEIR_CHECK(provider.set(std::move(local)));
  if (block)
    provider.block(*block);
  for (auto id : ending)
    WEIR_CHECK(provider.send(contracts::addresses().service, ethereum::abi_call("terminateService(uint256)", {id})));
  return messages;
}

result<warm_network::owner_messages> warm_network::upgrade(const json::value& changes) const {
  for (const auto& [key, value] : changes.members)
    if ((key != "contracts" && key != "version" && key != "tibPrice" && key != "setPrice" && key != "railIds")
        || !value.is_string() || value.text.size() > max_version_size)
      return fail(errc::invalid_argument,
                  "An upgrade takes the short strings `contracts`, `version`, `tibPrice`, `setPrice` and `railIds`.",
                  key);
  const auto& service = contracts::addresses().service;
  owner_messages messages;
  auto version = state().version;
  auto prices = state().prices;
  if (changes.has("contracts")) {
    version = changes["contracts"].text;
    const auto release = contracts::find_release(version);
    if (!release)
      return fail(errc::invalid_argument, "The devnet does not have this release of the contracts.", version,
                  contracts::release_names);
    prices = release->prices;
    messages.push_back(contract_message(service, "devnetInstallRelease(string)", {ethereum::abi_value::text(version)}));
  }
  if (changes.has("railIds")) {
    if (changes["railIds"].text != "wide")
      return fail(errc::invalid_argument, "`railIds` can only be `wide`.", changes["railIds"].text);
    messages.push_back(contract_message(service, "devnetWidenRailIds()", {}));
  }
  WEIR_TRY(const auto per_tib, upgraded_price(changes["tibPrice"], prices.per_tib_month));
  WEIR_TRY(const auto per_set, upgraded_price(changes["setPrice"], prices.per_set_month));
  const auto shown = ethereum::abi_value::text(changes.has("version") ? changes["version"].text : version);
  messages.push_back(contract_message(service, "devnetUpgrade(string,uint256,uint256)", {shown, per_tib, per_set}));
  return messages;
}

result<json::value> warm_network::describe() {
  WEIR_CHECK(start_providers());
  const auto now = static_cast<std::uint64_t>(node_.chain().head()->height().value);
  auto providers = json::array(), sets = json::array();
  for (const auto& provider : providers_)
    providers.items.push_back(describe_warm_provider(state(), *provider));
  for (const auto& [id, set] : state().sets)
    sets.items.push_back(describe_data_set(state(), id, set, now));
  const auto& at = contracts::addresses();
  using ethereum::address_text;
  return json::object({{"chainId", contracts::chain_id},
                       {"head", now},
                       {"version", state().version},
                       {"provingPeriod", state().proving_period},
                       {"contracts", json::object({{"service", address_text(at.service)},
                                                   {"view", address_text(state().view_address())},
                                                   {"verifier", address_text(at.verifier)},
                                                   {"pay", address_text(at.pay)},
                                                   {"registry", address_text(at.registry)},
                                                   {"endorsements", address_text(at.endorsements)},
                                                   {"token", address_text(at.token)}})},
                       {"providers", std::move(providers)},
                       {"sets", std::move(sets)},
                       {"accounts", describe_payers(state(), now)}});
}

} // namespace weir::devnet

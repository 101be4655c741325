#include "adapters/warm/contract_reader.hpp"

#include "adapters/chain/lotus_calls.hpp"
#include "adapters/warm/contract_replies.hpp"
#include "adapters/warm/piece_lister.hpp"
#include "messages/support/log.hpp"
#include "messages/types/warm_errors.hpp"
#include "storage/ethereum/text.hpp"

#include <algorithm>
#include <set>

namespace weir::warm {

namespace {

using id_list = std::vector<std::uint64_t>;

constexpr std::uint64_t mainnet_chain_id = 314;
constexpr std::chrono::hours contracts_lifetime{1};
constexpr std::uint64_t contract_page_size = 100, max_periods_per_request = 64;
constexpr std::size_t max_listed_providers = 1'000, max_listed_sets = 100'000, max_listed_pieces = 1'000'000;
constexpr std::size_t max_version_size = 32;
constexpr int max_set_walks = 4;

/// The two addresses that cannot be asked for. Every chain but mainnet is taken to have Calibration's, as the devnet
/// does.
struct deployment {
  const char* service;
  const char* endorsements;
};
constexpr deployment mainnet_deployment{"0x8408502033C418E1bbC97cE9ac48E5528F371A9f",
                                        "0x59eFa2e8324E1551d46010d7B0B140eE2F5c726b"};
constexpr deployment test_deployment{"0x02925630df557F957f70E112bA06e50965417CA0",
                                     "0xAA2f7CfC7ecAc616EC9C1f6d700fAd19087FAC84"};

struct address_getter {
  unsigned part;
  eth_address contracts::*member;
  const char* signature;
};
constexpr std::array address_getters{
    address_getter{contract_parts::verifier, &contracts::verifier, "pdpVerifierAddress()"},
    address_getter{contract_parts::payments, &contracts::payments, "paymentsContractAddress()"},
    address_getter{contract_parts::registry, &contracts::registry, "serviceProviderRegistry()"},
    address_getter{contract_parts::token, &contracts::token, "usdfcTokenAddress()"},
    address_getter{contract_parts::view, &contracts::view, "viewContractAddress()"}};

unsigned part_of_contract(eth_address contracts::*member) {
  const auto* found = std::ranges::find(address_getters, member, &address_getter::member);
  return found == address_getters.end() ? contract_parts::none : found->part;
}

std::string getter_failure(std::string_view signature, const char* what, const error& why) {
  return "The call " + std::string{signature} + " to a Warm Storage contract " + what
         + ". The contract may have been upgraded; update Weir. " + why.message;
}

error unexpected_reply(std::string_view signature, const error& why) {
  return fail(errc::protocol, getter_failure(signature, "returned an unexpected reply", why), std::string{signature});
}

template <class T>
bool reverted_with(const result<T>& got, std::string_view contract_error) {
  return !got && got.error().code == errc::precondition
         && got.error().value == to_hex(ethereum::selector_of(contract_error));
}

/// Gives the chain node's errors the codes that messages/actors/warm.hpp promises.
error translated(error e) {
  if (e.code != errc::chain_error)
    return e;
  if (e.value.starts_with(lotus::reverted_prefix))
    return fail(errc::precondition, e.message, e.value.substr(lotus::reverted_prefix.size()));
  if (e.message.find("execution reverted") != std::string::npos) // wording of Ethereum nodes, for a revert without data
    return fail(errc::precondition, e.message);
  if (e.value == lotus::no_such_method || e.message.find("EnableEthRPC") != std::string::npos) // wording of Lotus
    return fail(errc::unsupported,
                "The chain node does not serve the Ethereum API, which warm storage needs. In Lotus, "
                "set Fevm.EnableEthRPC = true.");
  return e;
}

error too_many(const char* what, std::size_t limit) {
  return fail(errc::too_large, std::string{"The chain lists too many "} + what + ".", {}, std::to_string(limit));
}

result<std::string> text_of_reply(const result<lotus::json_ptr>& got) {
  if (!got)
    return translated(got.error());
  return lotus::decoding([&got] { return lotus::read_text(**got); });
}

result<uint256> quantity_of_reply(const result<lotus::json_ptr>& got) {
  WEIR_TRY(const auto text, text_of_reply(got));
  const auto number = ethereum::parse_quantity(text);
  return number ? number : lotus::bad_answer(number.error().message);
}

} // namespace

// The call names no sender, because one that is not on chain yet can make it fail.
result<bytes> contract_reader::call_address(const eth_address& to, std::string_view signature, const arguments& given,
                                            epoch at) {
  const auto request = R"({"to":")" + ethereum::data_text(to.data) + R"(","data":")"
                       + ethereum::data_text(ethereum::abi_call(signature, given)) + R"("})";
  const auto text = text_of_reply(states_.call("eth_call", request, at));
  if (!text && text.error().code == errc::precondition)
    return fail(errc::precondition, getter_failure(signature, "reverted", text.error()), text.error().value);
  if (!text)
    return text.error();
  auto reply = ethereum::parse_data(*text);
  if (!reply)
    return lotus::bad_answer(reply.error().message);
  return reply;
}

template <class Decode>
auto contract_reader::call(contract to, std::string_view signature, const arguments& given, Decode decode, epoch at)
    -> decltype(decode(bytes_view{})) {
  WEIR_TRY(const auto known, read(get_contracts{.needs = part_of_contract(to)}));
  auto reply = call_address(known.*to, signature, given, at);
  if (!reply && reply.error().code != errc::precondition)
    return reply.error();
  auto decoded = reply ? decode(*reply) : reply.error();
  if (!decoded && to == &contracts::view) { // an upgrade replaces the view contract
    WEIR_TRY(const auto fresh, read(get_contracts{.refresh = true, .needs = contract_parts::view}));
    if (fresh.view != known.view) {
      WEIR_TRY(reply, call_address(fresh.view, signature, given, at));
      decoded = decode(*reply);
    }
  }
  if (!decoded && reply)
    return unexpected_reply(signature, decoded.error());
  return decoded;
}

status contract_reader::discovery::note(unsigned part, status outcome) {
  if (outcome || !is_broken_getter(outcome.error()))
    return outcome;
  broken.emplace(part, outcome.error());
  return {};
}

status contract_reader::discovery::require(unsigned parts) const {
  for (const auto& [part, why] : broken)
    if ((parts & part) != 0)
      return why;
  return {};
}

result<std::string> contract_reader::read_version(const contracts& at) {
  WEIR_TRY(const auto reply, call_address(at.service, "VERSION()", {}, no_epoch));
  if (reply.empty())
    return fail(errc::unsupported, "This chain has no Warm Storage contract. Use mainnet, Calibration or the devnet.",
                std::to_string(at.chain_id));
  const auto version = only_text(reply);
  if (!version)
    return unexpected_reply("VERSION()", version.error());
  return untrusted_text(*version, max_version_size);
}

status contract_reader::read_proving_period(contracts& at) {
  WEIR_TRY(const auto config, call_address(at.view, "getPDPConfig()", {}, no_epoch));
  const ethereum::abi_reader in{config};
  const auto period = in.u64(0), window = in.u64(1);
  if (!in.check() || window >= period || period > UINT32_MAX)
    return unexpected_reply("getPDPConfig()", fail(errc::malformed, "The proving period is invalid."));
  at.proving_period = static_cast<std::int64_t>(period);
  at.challenge_window = static_cast<std::int64_t>(window);
  return {};
}

result<contract_reader::discovery> contract_reader::discover() {
  discovery made;
  auto& found = made.found;
  WEIR_TRY(const auto chain_id, quantity_of_reply(send_({"eth_chainId", "[]"})));
  if (!chain_id.u64())
    return lotus::bad_answer("the chain id has more than 64 bits");
  found.chain_id = *chain_id.u64();
  const auto& built_in = found.chain_id == mainnet_chain_id ? mainnet_deployment : test_deployment;
  WEIR_TRY(found.service, ethereum::parse_address(built_in.service));
  WEIR_TRY(found.endorsements, ethereum::parse_address(built_in.endorsements));

  const auto version = read_version(found);
  WEIR_CHECK(made.note(contract_parts::version, version ? status{} : status{version.error()}));
  found.version = version.value_or({});
  const bool has_view_contract = found.version.starts_with("1.3.") || found.version.starts_with("1.4.");
  found.is_known_version = has_view_contract || found.version.starts_with("1.5.") || found.version.starts_with("1.6.");

  const auto read_address = [&](const address_getter& getter) -> status {
    WEIR_TRY(const auto reply, call_address(found.service, getter.signature, {}, no_epoch));
    const auto target = only_address(reply);
    if (!target || target->zero())
      return unexpected_reply(getter.signature, fail(errc::malformed, "It is not the address of a contract."));
    found.*getter.member = *target;
    return {};
  };
  found.view = found.service; // from 1.5 on the service has the views, and upgrades no longer replace the view contract
  const bool serves_views = !has_view_contract && read_proving_period(found).ok();
  for (const auto& getter : address_getters)
    if (getter.part != contract_parts::view || !serves_views)
      WEIR_CHECK(made.note(getter.part, read_address(getter)));
  if (!has_view_contract) // the service is then asked for the views
    made.broken.erase(contract_parts::view);
  if (!serves_views)
    WEIR_CHECK(made.note(contract_parts::proving, read_proving_period(found)));
  return made;
}

result<contracts> contract_reader::read(const get_contracts& request) {
  const auto now = std::chrono::steady_clock::now();
  if (const std::lock_guard lock{mutex_};
      known_ && !request.refresh && now - known_since_ < contracts_lifetime && known_->require(request.needs))
    return known_->found;
  WEIR_TRY(const auto made, discover());
  const std::lock_guard lock{mutex_};
  known_ = made;
  known_since_ = now;
  WEIR_CHECK(made.require(request.needs));
  return made.found;
}

result<price_list> contract_reader::read(const get_prices&) {
  WEIR_CHECK(states_.refresh());
  WEIR_TRY(const auto known, read(get_contracts{.needs = contract_parts::view}));
  if (known.view == known.service) { // no failing view contract shows an upgrade
    WEIR_TRY(const auto version, unless_broken(read_version(known)));
    if (version != known.version)
      WEIR_CHECK(read(get_contracts{.refresh = true, .needs = contract_parts::view}));
  }
  return call(&contracts::view, "getPriceList()", {}, decode_price_list);
}

/// Endorsements only order the choice of providers.
result<id_list> contract_reader::endorsed_providers() {
  return unless_broken(call(&contracts::endorsements, "getProviderIds()", {}, only_ids));
}

result<provider_info> contract_reader::registry_entry(std::uint64_t id, epoch at) {
  constexpr std::uint64_t pdp_product = 0;
  auto found =
      call(&contracts::registry, "getProviderWithProduct(uint256,uint8)", {id, pdp_product}, decode_provider, at);
  if (reverted_with(found, "Error(string)"))
    return fail(errc::not_found, "The registry has no provider with this id.", std::to_string(id));
  return found;
}

result<std::vector<provider_info>> contract_reader::read(const list_providers&) {
  WEIR_CHECK(states_.refresh());
  std::set<std::uint64_t> approved;
  for (std::uint64_t offset = 0;; offset += contract_page_size) {
    WEIR_TRY(const auto page,
             call(&contracts::view, "getApprovedProviders(uint256,uint256)", {offset, contract_page_size}, only_ids));
    if (offset + page.size() > max_listed_providers)
      return too_many("approved providers", max_listed_providers);
    approved.insert(page.begin(), page.end());
    if (page.size() < contract_page_size)
      break;
  }
  WEIR_TRY(const auto endorsed, endorsed_providers());
  std::vector<provider_info> providers;
  for (const auto id : approved) {
    auto found = registry_entry(id);
    if (!found && found.error().code == errc::not_found)
      continue; // the service can approve an id that is not registered
    WEIR_TRY(auto provider, std::move(found));
    provider.approved = true;
    provider.endorsed = std::ranges::count(endorsed, id) > 0;
    providers.push_back(std::move(provider));
  }
  return providers;
}

result<provider_info> contract_reader::read(const get_provider& request) {
  auto id = request.id;
  if (id == 0) {
    WEIR_TRY(id, call(&contracts::registry, "getProviderIdByAddress(address)", {request.registered_as}, only_number));
  }
  WEIR_TRY(auto provider, registry_entry(id, request.at));
  WEIR_TRY(provider.approved, call(&contracts::view, "isProviderApproved(uint256)", {id}, only_flag));
  WEIR_TRY(const auto endorsed, endorsed_providers());
  provider.endorsed = std::ranges::count(endorsed, id) > 0;
  return provider;
}

result<account> contract_reader::read(const get_account& request) {
  WEIR_CHECK(states_.refresh());
  WEIR_TRY(const auto known, read(get_contracts{.needs = contract_parts::token}));
  account found;
  if (request.with_deposit) {
    WEIR_TRY(found, call(&contracts::payments, "getAccountInfoIfSettled(address,address)", {known.token, request.payer},
                         decode_account));
  }
  if (request.with_allowance) {
    WEIR_TRY(found.allowed, call(&contracts::payments, "operatorApprovals(address,address,address)",
                                 {known.token, request.payer, known.service}, decode_allowance));
  }
  if (request.with_tokens) {
    WEIR_TRY(const auto tokens, call(&contracts::token, "balanceOf(address)", {request.payer}, only_word));
    found.tokens = tokens.amount();
  }
  const auto payer = '"' + ethereum::data_text(request.payer.data) + '"';
  WEIR_TRY(const auto fil, quantity_of_reply(states_.call("eth_getBalance", payer, no_epoch)));
  found.fil = fil.amount();
  return found;
}

result<permit_terms> contract_reader::read(const get_permit_terms& request) {
  permit_terms terms;
  WEIR_TRY(terms.token_name, call(&contracts::token, "name()", {}, only_text));
  WEIR_TRY(terms.token_version, call(&contracts::token, "version()", {}, only_text));
  WEIR_TRY(terms.nonce, call(&contracts::token, "nonces(address)", {request.payer}, only_word));
  return terms;
}

result<std::vector<data_set>> contract_reader::walk_data_sets(const eth_address& payer) {
  std::vector<data_set> sets;
  while (true) {
    WEIR_TRY(const auto page, call(&contracts::view, "getClientDataSets(address,uint256,uint256)",
                                   {payer, std::uint64_t{sets.size()}, contract_page_size}, decode_data_sets));
    sets.insert(sets.end(), page.begin(), page.end());
    if (sets.size() > max_listed_sets)
      return too_many("data sets of this payer", max_listed_sets);
    if (page.size() < contract_page_size)
      return sets;
  }
}

// Deleting a set moves the payer's last set into its place, where a walk over several pages would miss it. So such a
// walk is repeated until two agree.
result<std::vector<data_set>> contract_reader::read(const list_data_sets& request) {
  WEIR_CHECK(states_.refresh());
  std::vector<data_set> previous;
  for (int walk = 0; walk < max_set_walks; ++walk) {
    WEIR_TRY(auto sets, walk_data_sets(request.payer));
    if (sets.size() < contract_page_size || std::ranges::equal(sets, previous, {}, &data_set::id, &data_set::id)) {
      if (const auto unread = std::erase_if(sets, [](const data_set& set) { return set.id == 0; }))
        spdlog::warn("warm storage: {} of the account's data sets have an unknown form, and are left out", unread);
      return sets;
    }
    previous = std::move(sets);
  }
  return fail(errc::overloaded, "The payer's data sets changed while they were listed. Retry later.");
}

result<data_set_state> contract_reader::read(const get_data_set& request) {
  data_set_state state;
  WEIR_TRY(state.set, call(&contracts::view, "getDataSet(uint256)", {request.set}, decode_data_set, request.at));
  if (state.set.rail.zero())
    return fail(errc::not_found, "The data set is not on chain.", std::to_string(request.set));
  WEIR_TRY(state.live, call(&contracts::verifier, "dataSetLive(uint256)", {request.set}, only_flag, request.at));
  WEIR_TRY(const auto activation,
           call(&contracts::view, "provingActivationEpoch(uint256)", {request.set}, only_word, request.at));
  if (!activation.zero())
    state.activation = saturated_epoch(activation);
  return state;
}

result<metadata> contract_reader::read(const get_metadata& request) {
  return call(&contracts::view, "getAllDataSetMetadata(uint256)", {request.set}, decode_metadata);
}

result<nonce_use> contract_reader::read(const get_nonce_use& request) {
  return call(&contracts::view, "clientNonces(address,uint256)", {request.payer, request.nonce}, decode_nonce_use,
              request.at);
}

result<std::vector<bool>> contract_reader::read(const get_proven_periods& request) {
  if (request.count > max_periods_per_request)
    return fail(errc::invalid_argument, "Too many proving periods were requested at once.",
                std::to_string(request.count), std::to_string(max_periods_per_request));
  std::vector<bool> proven;
  for (std::uint64_t i = 0; i < request.count; ++i) {
    WEIR_TRY(const bool is_proven, call(&contracts::view, "provenPeriods(uint256,uint256)",
                                        {request.set, request.first + i}, only_flag, request.at));
    proven.push_back(is_proven);
  }
  return proven;
}

result<id_list> contract_reader::scheduled_removals(std::uint64_t set, epoch at) {
  auto ids = call(&contracts::verifier, "getScheduledRemovals(uint256)", {set}, only_ids, at);
  return reverted_with(ids, "DataSetNotLive()") ? id_list{} : ids;
}

result<id_list> contract_reader::read(const get_scheduled_removals& request) {
  return scheduled_removals(request.set, no_epoch);
}

result<piece_state> contract_reader::read(const get_piece& request) {
  const arguments piece{request.set, request.id};
  piece_state state;
  WEIR_TRY(state.live, call(&contracts::verifier, "pieceLive(uint256,uint256)", piece, only_flag, request.at));
  if (!state.live)
    return state;
  WEIR_TRY(state.piece,
           call(&contracts::verifier, "getPieceCid(uint256,uint256)", piece, decode_piece_cid, request.at));
  // While the challenge range is empty, as before the first proving period, this getter underflows. After a
  // deletion it reverts with a text, until the next period fixes the range.
  auto challenged = call(&contracts::verifier, "pieceChallengable(uint256,uint256)", piece, only_flag, request.at);
  if (!reverted_with(challenged, "Panic(uint256)") && !reverted_with(challenged, "Error(string)")) {
    WEIR_TRY(state.challenged, std::move(challenged));
  }
  WEIR_TRY(const auto removals, scheduled_removals(request.set, request.at));
  state.removal_scheduled = std::ranges::count(removals, request.id) > 0;
  return state;
}

result<piece_page> contract_reader::read(const list_pieces& request) {
  WEIR_TRY(const auto known, read(get_contracts{.needs = contract_parts::verifier}));
  const auto verifier = [&](auto name, auto& given) { return call_address(known.verifier, name, given, request.at); };
  auto page = list_piece_page(verifier, request.set, request.first_id);
  if (!page && page.error().code == errc::malformed)
    return unexpected_reply("getActivePiecesByCursor(uint256,uint256,uint256)", page.error());
  return reverted_with(page, "DataSetNotLive()") ? piece_page{} : page;
}

result<set_balance> contract_reader::read(const get_set_balance& request) {
  WEIR_TRY(const auto found, call(&contracts::view, "getDataSet(uint256)", {request.set}, decode_set_balance));
  const auto leaves = call(&contracts::verifier, "getDataSetLeafCount(uint256)", {request.set}, only_number);
  if (found.first.zero() || reverted_with(leaves, "DataSetNotLive()"))
    return fail(errc::not_found, "The data set does not exist.", std::to_string(request.set));
  const auto rate = call(&contracts::payments, "getRail(uint256)", {found.first}, decode_rail_rate);
  if (!leaves || (!rate && !reverted_with(rate, "RailInactiveOrSettled(uint256)")))
    return leaves ? rate.error() : leaves.error();
  return set_balance{found.second.reserve, found.second.pending_fees, rate.value_or({}), *leaves * 127 / 4};
}

result<rail_state> contract_reader::read(const get_rail& request) {
  auto rail = call(&contracts::payments, "getRail(uint256)", {request.rail}, decode_rail);
  return reverted_with(rail, "RailInactiveOrSettled(uint256)") ? rail_state{} : rail;
}

// The removals are read first: one that takes effect meanwhile is then missing from the pieces instead.
// Without them a recovery keeps a few pieces too many, which do not count as copies before their set is read.
result<std::vector<stored_piece>> contract_reader::kept_pieces(std::uint64_t set, std::size_t max_count) {
  WEIR_TRY(const auto removal_list, unless_broken(scheduled_removals(set, no_epoch)));
  const std::set<std::uint64_t> removals(removal_list.begin(), removal_list.end());
  std::vector<stored_piece> kept;
  for (std::optional<std::uint64_t> next = 0; next;) {
    WEIR_TRY(auto page, read(list_pieces{.set = set, .first_id = *next}));
    for (auto& piece : page.pieces)
      if (!removals.contains(piece.id))
        kept.push_back(std::move(piece));
    if (kept.size() > max_count)
      return too_many("pieces of this payer", max_listed_pieces);
    next = page.next;
  }
  return kept;
}

result<std::vector<stored_set>> contract_reader::read(const list_stored_sets& request) {
  WEIR_TRY(const auto sets, read(list_data_sets{request.payer}));
  const metadata_entry source{"source", request.source};
  std::vector<stored_set> stored;
  std::size_t piece_count = 0;
  std::vector<error> unread;
  for (const auto& set : sets) {
    auto found = read(get_metadata{set.id});
    if (!found && is_broken_getter(found.error())) {
      spdlog::warn("warm storage: the metadata of data set {} cannot be read: {}", set.id, to_string(found.error()));
      unread.push_back(found.error());
      continue;
    }
    WEIR_TRY(auto entries, std::move(found));
    if (std::ranges::find(entries, source) == entries.end())
      continue;
    WEIR_TRY(auto provider, registry_entry(set.provider_id));
    WEIR_TRY(auto pieces, kept_pieces(set.id, max_listed_pieces - piece_count));
    piece_count += pieces.size();
    stored.push_back({set, std::move(entries), std::move(provider), std::move(pieces)});
  }
  if (stored.empty() && !unread.empty()) // the getter may be broken for the caller's sets too
    return unread.front();
  return stored;
}

} // namespace weir::warm

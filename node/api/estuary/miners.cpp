// The routes about storage providers, for their operators, for admins and for the public.
#include "node/api/estuary/objects.hpp"
#include "node/operations/accounts/requests.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::api::estuary {

namespace miner_api {

using accounts::provider_profile;

result<provider_profile> profile_of(const records::reader& state, const address& id) {
  WEIR_TRY(const auto found, state.find<provider_profile>(id));
  return found ? found->value : provider_profile{id};
}

json::value chain_info_json(const provider& p) {
  return json::object({{"peerId", p.peer_id},
                       {"addresses", json::array_of(p.multiaddrs)},
                       {"owner", filecoin::to_text(p.owner)},
                       {"worker", filecoin::to_text(p.is_warm() ? p.id : p.worker)}});
}

/// Of the thousands on a real network, only those that answer or that people have decided about.
result<json::value> list(const request&, const records::reader& state) {
  WEIR_TRY(const auto providers, state.list<provider>());
  auto found = json::array();
  for (const auto& [p, revision] : providers) {
    WEIR_TRY(const auto profile, profile_of(state, p.id));
    if (p.reachable || profile.suspended || !profile.name.empty())
      found.items.push_back(json::object({{"addr", filecoin::to_text(p.id)},
                                          {"name", profile.name.empty() ? p.name : profile.name},
                                          {"suspended", profile.suspended},
                                          {"suspendedReason", profile.reason},
                                          {"version", ""},
                                          {"chain_info", chain_info_json(p)}}));
  }
  return found;
}

result<json::value> ranking(const request&, const records::reader& state) {
  WEIR_TRY(const auto totals, deal_totals::count(state));
  auto found = json::array();
  for (const auto& [id, total] : totals.by_provider)
    found.items.push_back(json::object({{"miner", filecoin::to_text(id)},
                                        {"totalDeals", total.all},
                                        {"confirmedDeals", total.confirmed},
                                        {"failedDeals", total.failed},
                                        {"dealFaults", total.faults}}));
  std::ranges::stable_sort(found.items, std::greater{}, [](const json::value& item) {
    return item["confirmedDeals"].number() / item["totalDeals"].number();
  });
  return found;
}

result<json::value> stats(const request& r, const records::reader& state) {
  WEIR_TRY(const auto id, filecoin::parse_address(r.capture("miner")));
  WEIR_TRY(const auto known, state.find<provider>(id));
  WEIR_TRY(const auto profile, profile_of(state, id));
  WEIR_TRY(auto totals, r.totals->deals.get(state, r.now()));
  const auto& total = totals.by_provider[id];
  return json::object({{"miner", filecoin::to_text(id)},
                       {"name", profile.name.empty() && known ? known->value.name : profile.name},
                       {"version", ""},
                       {"usedByEstuary", known.has_value()},
                       {"dealCount", total.all},
                       {"errorCount", total.failed + total.faults},
                       {"suspended", profile.suspended},
                       {"suspendedReason", profile.reason},
                       {"chainInfo", known ? chain_info_json(known->value) : json::value{}}});
}

result<json::value> ask(const request& r, const records::reader& state) {
  WEIR_TRY(const auto id, filecoin::parse_address(r.capture("miner")));
  WEIR_TRY(const auto known, state.find<provider>(id));
  if (!known || !known->value.reachable)
    return fail(errc::not_found, "The node has no ask of this provider.");
  return ask_json(state, known->value);
}

result<std::vector<deal_of_content>> public_deals(const request& r, const records::reader& state) {
  WEIR_TRY(const auto contents, public_contents(state));
  auto deals = deals_of(contents);
  if (!r.capture("miner").empty()) {
    WEIR_TRY(const auto id, filecoin::parse_address(r.capture("miner")));
    std::erase_if(deals, [&](const deal_of_content& each) { return each.deal.provider != id; });
  }
  return deals;
}

result<json::value> deals(const request& r, const records::reader& state) {
  WEIR_TRY(const auto held, public_deals(r, state));
  auto found = json::array();
  for (const auto& [d, of] : held) {
    if (has_failed(d) && !r.query("ignore-failed").empty())
      continue;
    const auto whole = deal_json(d, of);
    auto& item = found.items.emplace_back(json::object({{"id", whole["ID"]},
                                                        {"created_at", whole["CreatedAt"]},
                                                        {"updated_at", whole["UpdatedAt"]},
                                                        {"contentCid", of.cid.text()}}));
    for (const char* name : {"content", "propCid", "miner", "dealId", "failed", "verified", "failedAt", "dtChan",
                             "transferStarted", "transferFinished", "onChainAt", "sealedAt"})
      set(item, name, whole[name]);
  }
  return found;
}

result<json::value> failures(const request& r, const records::reader& state) {
  WEIR_TRY(const auto held, public_deals(r, state));
  return failures_json(r, held);
}

task<json::value> challenge(const request& r) {
  WEIR_TRY(const auto id, filecoin::parse_address(r.capture("miner")));
  return call(r, accounts::get_claim_challenge{{id}}).map([](const accounts::challenge_view& found) {
    return json::object({{"hexmsg", to_hex(found.message.data)}});
  });
}

task<json::value> claim(const request& r) {
  WEIR_TRY(const auto id, filecoin::parse_address(r.body["miner"].string()));
  const auto text = r.body["claim"].string();
  const auto signature = from_hex(text.substr(text.starts_with("0x") ? 2 : 0));
  if (!signature || signature->empty())
    return fail(errc::invalid_argument, "`claim` must be a signature in hexadecimal.");
  return call(r, accounts::claim_provider{{id}, {*signature}, r.body["name"].string()})
      .map(answer_with{json::object({{"success", true}})});
}

task<json::value> change(const request& r, std::optional<std::string> name, std::optional<bool> suspended,
                         std::string reason = {}) {
  WEIR_TRY(const auto id, filecoin::parse_address(r.capture("miner")));
  return call(r, accounts::change_provider_profile{{id}, std::move(name), suspended, std::move(reason)})
      .map(answer_with{json::object()});
}

task<json::value> suspend(const request& r) {
  return change(r, {}, true, r.body["reason"].string());
}

task<json::value> unsuspend(const request& r) {
  return change(r, {}, false);
}

task<json::value> set_info(const request& r) {
  return change(r, r.body.has("name") ? std::optional{r.body["name"].string()} : std::nullopt, {});
}

/// Weir finds providers on the chain, so adding one ends its suspension, and removing one suspends it.
task<json::value> add(const request& r) {
  return change(r, r.query("name").empty() ? std::nullopt : std::optional{r.query("name")}, false);
}

task<json::value> remove(const request& r) {
  return change(r, {}, true, "Removed by the operator.");
}

} // namespace miner_api

routes miner_routes() {
  using namespace miner_api;
  const error_row not_owned{errc::forbidden, errors::miner_not_owned};
  return {
      route{"POST /user/miner/claim /miner/claim", level::account, claim}.with_errors(
          {{errc::signature, errors::invalid_claim}}),
      {"GET /user/miner/claim/{miner} /miner/claim/{miner}", level::read, challenge},
      route{"POST /user/miner/suspend/{miner} /miner/suspend/{miner}", level::account, suspend}.with_errors(
          {not_owned}),
      route{"PUT /user/miner/unsuspend/{miner} /miner/unsuspend/{miner}", level::account, unsuspend}.with_errors(
          {not_owned}),
      route{"PUT /user/miner/set-info/{miner} /miner/set-info/{miner}", level::account, set_info}.with_errors(
          {not_owned}),
      {"GET /deals/query/{miner} /deal/query/{miner}", level::read, show<ask>},
      {"GET /public/miners", level::anyone, show<list>},
      {"GET /public/miners/stats/{miner}", level::anyone, show<stats>},
      {"GET /public/miners/deals/{miner}", level::anyone, show<deals>},
      route{"GET /public/miners/failures/{miner} /public/deals/failures", level::anyone, show<failures>}.paged(),
      {"GET /public/miners/storage/query/{miner}", level::anyone, show<ask>},
      {"GET /admin/miners", level::admin, show<list>},
      {"GET /admin/miners/stats", level::admin, show<ranking>},
      {"POST /admin/miners/add/{miner}", level::admin, add},
      {"POST /admin/miners/rm/{miner}", level::admin, miner_api::remove},
      {"POST /admin/miners/suspend/{miner}", level::admin, suspend},
      {"PUT /admin/miners/unsuspend/{miner}", level::admin, unsuspend},
      {"PUT /admin/miners/set-info/{miner}", level::admin, set_info},
  };
}

} // namespace weir::api::estuary

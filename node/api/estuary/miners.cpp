// The routes about storage providers, for their operators, for admins and for the public.
#include "node/api/estuary/objects.hpp"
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
                       {"worker", filecoin::to_text(p.worker)}});
}

/// Of the thousands on a real network, only those that answer or that people have decided about.
result<json::value> list(const request&, const records::reader& state) {
  WEIR_TRY(const auto providers, state.list<provider>());
  auto found = json::array();
  for (const auto& [p, revision] : providers) {
    WEIR_TRY(const auto profile, profile_of(state, p.id));
    if (p.reachable || profile.suspended || !profile.name.empty())
      found.items.push_back(json::object({{"addr", filecoin::to_text(p.id)},
                                          {"name", profile.name},
                                          {"suspended", profile.suspended},
                                          {"suspendedReason", profile.reason},
                                          {"version", ""},
                                          {"chain_info", chain_info_json(p)}}));
  }
  return found;
}

struct deal_totals {
  std::uint64_t all = 0, confirmed = 0, failed = 0, faults = 0;
};

result<std::map<address, deal_totals>> totals_by_provider(const records::reader& state) {
  std::map<address, deal_totals> totals;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& d) {
    auto& total = totals[d.value.provider];
    ++total.all;
    total.confirmed += d.value.id.value != 0 && !has_failed(d.value) ? 1 : 0;
    total.failed += d.value.id.value == 0 && has_failed(d.value) ? 1 : 0;
    total.faults += d.value.id.value != 0 && has_failed(d.value) ? 1 : 0;
  }));
  return totals;
}

result<json::value> ranking(const request&, const records::reader& state) {
  WEIR_TRY(const auto totals, totals_by_provider(state));
  auto found = json::array();
  for (const auto& [id, total] : totals)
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
  WEIR_TRY(auto totals, totals_by_provider(state));
  return json::object({{"miner", filecoin::to_text(id)},
                       {"name", profile.name},
                       {"version", ""},
                       {"usedByEstuary", known.has_value()},
                       {"dealCount", totals[id].all},
                       {"errorCount", totals[id].failed + totals[id].faults},
                       {"suspended", profile.suspended},
                       {"suspendedReason", profile.reason},
                       {"chainInfo", known ? chain_info_json(known->value) : json::value{}}});
}

result<json::value> ask(const request& r, const records::reader& state) {
  WEIR_TRY(const auto id, filecoin::parse_address(r.capture("miner")));
  WEIR_TRY(const auto known, state.find<provider>(id));
  if (!known || !known->value.reachable)
    return fail(errc::not_found, "The node has no ask of this provider.");
  return ask_json(known->value);
}

result<std::vector<deal_of_content>> public_deals(const request& r, const records::reader& state) {
  WEIR_TRY(const auto contents, public_contents(state));
  WEIR_TRY(auto deals, deals_of(state, contents));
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

status challenge(const request& r, const answer& done) {
  return invoke(r, "providers.challenge", json::object({{"addr", r.capture("miner")}}), done,
                [](const json::value& found) {
                  return json::object({{"hexmsg", found["message"]}});
                });
}

status claim(const request& r, const answer& done) {
  const auto arguments =
      json::object({{"addr", r.body["miner"]}, {"signature", r.body["claim"]}, {"name", r.body["name"]}});
  const auto claimed = done.with<json::value>(json::object({{"success", true}}));
  return invoke(r, "providers.claim", arguments,
                with_reason(claimed, errc::signature, errc::invalid_argument, "ERR_INVALID_MINER_CLAIM_SIG"));
}

status change(const request& r, json::value arguments, const answer& done) {
  set(arguments, "addr", r.capture("miner"));
  return invoke(r, "providers.profile.change", arguments,
                with_reason(done, errc::forbidden, errc::unauthenticated, "ERR_MINER_NOT_OWNED"), as_empty_object);
}

status suspend(const request& r, const answer& done) {
  return change(r, json::object({{"suspended", true}, {"reason", r.body["reason"]}}), done);
}

status unsuspend(const request& r, const answer& done) {
  return change(r, json::object({{"suspended", false}}), done);
}

status set_info(const request& r, const answer& done) {
  return change(r, json::object({{"name", r.body["name"]}}), done);
}

/// Weir finds providers on the chain, so adding one ends its suspension, and removing one suspends it.
status add(const request& r, const answer& done) {
  const auto name = r.query("name");
  return change(r, json::object({{"suspended", false}, {"name", name.empty() ? json::value{} : json::scalar(name)}}),
                done);
}

status remove(const request& r, const answer& done) {
  return change(r, json::object({{"suspended", true}, {"reason", "Removed by the operator."}}), done);
}

} // namespace miner_api

routes miner_routes() {
  using namespace miner_api;
  return {
      {"POST /user/miner/claim /miner/claim", level::account, claim},
      {"GET /user/miner/claim/{miner} /miner/claim/{miner}", level::read, challenge},
      {"POST /user/miner/suspend/{miner} /miner/suspend/{miner}", level::account, suspend},
      {"PUT /user/miner/unsuspend/{miner} /miner/unsuspend/{miner}", level::account, unsuspend},
      {"PUT /user/miner/set-info/{miner} /miner/set-info/{miner}", level::account, set_info},
      {"GET /deals/query/{miner} /deal/query/{miner}", level::read, show<ask>},
      {"GET /public/miners", level::anyone, show<list>},
      {"GET /public/miners/stats/{miner}", level::anyone, show<stats>},
      {"GET /public/miners/deals/{miner}", level::anyone, show<deals>},
      {"GET /public/miners/failures/{miner} /public/deals/failures", level::anyone, show<failures>},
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

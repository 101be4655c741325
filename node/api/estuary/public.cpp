// The routes that need no token. They show totals and public contents only.
#include "actors/model/warm/tables.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/operations/conditions/conditions.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::api::estuary {

namespace public_api {

result<json::value> stats_json(const request& r, const summary_view& summary, std::uint64_t blocks,
                               const records::reader& state) {
  WEIR_TRY(const auto parties, r.totals->parties.get(state, r.now()));
  std::uint64_t on_chain = 0;
  for (const auto each : {deal_state::published, deal_state::activated, deal_state::active})
    on_chain += summary.deals.at(static_cast<std::size_t>(each)).second;
  return json::object({{"totalStorage", summary.contents.bytes},
                       {"totalFilesStored", summary.contents.count},
                       {"dealsOnChain", on_chain},
                       {"totalObjectsRef", blocks},
                       {"totalBytesUploaded", summary.contents.bytes},
                       {"totalUsers", parties.users},
                       {"totalStorageMiner", parties.reachable_providers}});
}

/// The health service counts contents and deals as they change, so this reads neither table.
task<json::value> stats(const request& r) {
  context as_operator = r;
  as_operator.who = local_operator;
  WEIR_AWAIT(const auto summary, as_operator.ask(health::read_totals{}));
  const auto read = [r, summary, blocks = r.node->figures().blocks](const records::reader& state) {
    return stats_json(r, summary, blocks, state);
  };
  WEIR_AWAIT_RESULT(auto rendered, render(r, read));
  co_return rendered;
}

result<json::value> by_cid(const request& r, const records::reader& state) {
  WEIR_TRY(const auto root, cid::parse(r.capture("cid")));
  WEIR_TRY(const auto found, public_contents(state, root));
  auto list = json::array();
  std::ranges::transform(found, std::back_inserter(list.items), content_and_deals_json);
  return list;
}

result<json::value> node_info(const request&, const records::reader& state) {
  WEIR_TRY(const auto primary, default_address(state));
  WEIR_TRY(const auto account, state.find<warm::account_record>(warm::account_record::key));
  return json::object(
      {{"primaryAddress", filecoin::to_text(primary.value_or(account ? account->value.payer : address{}))}});
}

result<json::value> deals_by_day(const request& r, const records::reader& state) {
  WEIR_TRY(const auto totals, r.totals->deals.get(state, r.now()));
  auto list = json::array();
  for (const auto& [day, total] : totals.by_day)
    list.items.push_back(json::object({{"time", time_text(day)},
                                       {"dealsAttempted", total.attempted},
                                       {"dealsOnChain", total.published},
                                       {"dealsOnChainBytes", total.published_bytes},
                                       {"dealsSealed", total.sealed},
                                       {"dealsSealedBytes", total.sealed_bytes},
                                       {"dealsFailed", total.failed}}));
  return list;
}

result<json::value> candidates_json(const request& r, const records::reader& state) {
  WEIR_TRY(const auto root, cid::parse(r.capture("cid")));
  WEIR_TRY(const auto contents, public_contents(state, root));
  auto list = json::array();
  for (const auto& [d, of] : deals_of(contents))
    if (is_on_chain(d) && is_good(d.state))
      list.items.push_back(json::object(
          {{"Miner", filecoin::to_text(d.provider)}, {"RootCid", link_json(of.cid)}, {"DealID", chain_id_of(d)}}));
  return list;
}

/// Estuary writes null instead of an empty list.
task<json::value> retrieval_candidates(const request& r) {
  if (!cid::parse(r.capture("cid"))) {
    r.send(400, json::object({{"error", "invalid cid"}}));
    co_return already_sent();
  }
  WEIR_AWAIT(const auto list, show<candidates_json>(r));
  auto response = http::response::json(200, list.items.empty() ? "null" : list.dump());
  response.fields.add("Access-Control-Allow-Origin", "*");
  r.respond(std::move(response));
  co_return already_sent();
}

json::value redirect(const request& r, const std::string& location) {
  r.respond({307, {{"Location", location}, {"Access-Control-Allow-Origin", "*"}}, {}});
  return already_sent();
}

/// Uploaded pages must never be served from the API's origin.
task<json::value> gateway(const request& r) {
  const auto& sent = r.x->request();
  const auto path = r.capture("path");
  if (!sent.raw_path.starts_with("/gw/") || (!path.starts_with("ipfs/") && !path.starts_with("ipns/")))
    return fail(errc::invalid_argument, "The path must be /gw/ipfs/CID or /gw/ipns/NAME.");
  if (path.starts_with("ipfs/"))
    WEIR_CHECK(cid::parse(path.substr(5, path.find('/', 5) - 5)));
  return redirect(r, r.node->options.gateway_url + sent.raw_path.substr(3) + (sent.raw_query.empty() ? "" : "?")
                         + sent.raw_query);
}

task<json::value> get_cid(const request& r) {
  WEIR_TRY(const auto root, cid::parse(r.capture("cid")));
  return redirect(r, "/gw/ipfs/" + cid::v1(root.codec(), root.multihash()).text());
}

} // namespace public_api

routes public_routes() {
  using namespace public_api;
  return {
      {"GET /public/stats", level::anyone, stats},
      {"GET /public/by-cid/{cid}", level::anyone, show<by_cid>},
      {"GET /public/info", level::anyone, show<node_info>},
      {"GET /public/metrics/deals-on-chain", level::anyone, show<deals_by_day>},
      {"GET /retrieval-candidates/{cid}", level::anyone, retrieval_candidates},
      {"GET /gw/{path*}", level::anyone, public_api::gateway},
      {"GET /get/{cid}", level::anyone, get_cid},
      {"GET /swagger/{path*}", level::anyone, [](const request& r) { return redirect(r, "/api/v1/openapi.json"); }},
      {"GET /debug/metrics/prometheus /debug/metrics/opencensus", level::anyone,
       [](const request& r) { return redirect(r, "/metrics"); }},
      {"GET /debug/pprof/{name} /debug/cpuprofile", level::anyone,
       [](const request&) { return not_implemented("Weir is not written in Go. Profile it with perf."); }},
  };
}

} // namespace weir::api::estuary

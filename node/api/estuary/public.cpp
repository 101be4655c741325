// The routes that need no token. They show totals and public contents only.
#include "node/api/estuary/objects.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::api::estuary {

namespace public_api {

status stats(const request& r, const answer& done) {
  auto count = [r, done, blocks = r.node->figures().blocks](const json::value& summary) {
    return render(r, done, [summary, blocks](const records::reader& state) -> result<json::value> {
      std::uint64_t users = 0, providers = 0, on_chain = 0;
      WEIR_CHECK(state.each<accounts::user>([&](const auto& u) { users += u.value.deleted ? 0 : 1; }));
      WEIR_CHECK(state.each<provider>([&](const auto& p) { providers += p.value.reachable ? 1 : 0; }));
      WEIR_CHECK(state.each<deal>([&](const auto& d) { on_chain += d.value.id.value != 0 && is_good(d.value.state); }));
      return json::object({{"totalStorage", summary["contents"]["bytes"]},
                           {"totalFilesStored", summary["contents"]["count"]},
                           {"dealsOnChain", on_chain},
                           {"totalObjectsRef", blocks},
                           {"totalBytesUploaded", summary["contents"]["bytes"]},
                           {"totalUsers", users},
                           {"totalStorageMiner", providers}});
    });
  };
  return invoke(r.as_operator(), "summary", {}, done.after<json::value>(count));
}

result<json::value> by_cid(const request& r, const records::reader& state) {
  WEIR_TRY(const auto root, cid::parse(r.capture("cid")));
  WEIR_TRY(const auto found, public_contents(state, root));
  return contents_with_deals_json(state, found);
}

result<json::value> node_info(const request&, const records::reader& state) {
  address primary;
  WEIR_CHECK(state.each<wallet_address>([&](const stored<wallet_address>& w) {
    if (w.value.is_default && w.value.instance.value.empty())
      primary = w.value.addr;
  }));
  return json::object({{"primaryAddress", filecoin::to_text(primary)}});
}

result<json::value> deals_by_day(const request&, const records::reader& state) {
  constexpr std::int64_t day_ms = 24LL * 3600 * 1000;
  std::map<std::int64_t, std::map<std::string, std::uint64_t>> days;
  auto add = [&](unix_ms at, const char* name, std::uint64_t amount) {
    if (at.value != 0)
      days[at.value / day_ms * day_ms][name] += amount;
  };
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& record) {
    const auto& d = record.value;
    add(d.created, "dealsAttempted", 1);
    add(reached_at(d, deal_state::published), "dealsOnChain", 1);
    add(reached_at(d, deal_state::published), "dealsOnChainBytes", d.padded_size);
    add(reached_at(d, deal_state::activated), "dealsSealed", 1);
    add(reached_at(d, deal_state::activated), "dealsSealedBytes", d.padded_size);
    add(has_failed(d) ? reached_at(d, d.state) : unix_ms{}, "dealsFailed", 1);
  }));
  auto list = json::array();
  for (auto& [day, totals] : days) {
    auto& item = list.items.emplace_back(json::object({{"time", time_text(unix_ms{day})}}));
    for (const char* name :
         {"dealsAttempted", "dealsOnChain", "dealsOnChainBytes", "dealsSealed", "dealsSealedBytes", "dealsFailed"})
      set(item, name, totals[name]);
  }
  return list;
}

/// Estuary writes null instead of an empty list.
status retrieval_candidates(const request& r, const answer& done) {
  const auto root = cid::parse(r.capture("cid"));
  if (!root) {
    r.send(400, json::object({{"error", "invalid cid"}}));
    return {};
  }
  auto send = [r](const json::value& list) {
    auto response = http::response::json(200, list.items.empty() ? "null" : list.dump());
    response.fields.add("Access-Control-Allow-Origin", "*");
    r.respond(std::move(response));
    return status{};
  };
  return render(r, done.after<json::value>(send), [root = *root](const records::reader& state) -> result<json::value> {
    WEIR_TRY(const auto contents, public_contents(state, root));
    WEIR_TRY(const auto deals, deals_of(state, contents));
    auto list = json::array();
    for (const auto& [d, of] : deals)
      if (d.id.value != 0 && is_good(d.state))
        list.items.push_back(json::object(
            {{"Miner", filecoin::to_text(d.provider)}, {"RootCid", link_json(of.cid)}, {"DealID", d.id.value}}));
    return list;
  });
}

status redirect(const request& r, const std::string& location) {
  r.respond({307, {{"Location", location}, {"Access-Control-Allow-Origin", "*"}}, {}});
  return {};
}

/// Uploaded pages must never be served from the API's origin.
status gateway(const request& r, const answer&) {
  const auto& sent = r.x->request();
  const auto path = r.capture("path");
  if (!sent.raw_path.starts_with("/gw/") || (!path.starts_with("ipfs/") && !path.starts_with("ipns/")))
    return fail(errc::invalid_argument, "The path must be /gw/ipfs/CID or /gw/ipns/NAME.");
  if (path.starts_with("ipfs/"))
    WEIR_CHECK(cid::parse(path.substr(5, path.find('/', 5) - 5)));
  return redirect(r, r.node->options.gateway_url + sent.raw_path.substr(3) + (sent.raw_query.empty() ? "" : "?")
                         + sent.raw_query);
}

status get_cid(const request& r, const answer&) {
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
      {"GET /swagger/{path*}", level::anyone, [](auto& r, auto&) { return redirect(r, "/api/v1/openapi.json"); }},
      {"GET /debug/pprof/{name} /debug/cpuprofile /debug/metrics/prometheus /debug/metrics/opencensus", level::anyone,
       [](auto&, auto&) { return not_implemented("Read GET /metrics with an admin token, and profile with perf."); }},
  };
}

} // namespace weir::api::estuary

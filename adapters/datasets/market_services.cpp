#include "adapters/datasets/market_services.hpp"

#include "adapters/datasets/pando.hpp"
#include "adapters/http/url.hpp"
#include "adapters/json/build.hpp"
#include "storage/filecoin/address_text.hpp"

#include <set>

namespace weir::datasets {

namespace {

constexpr std::size_t filrep_page_size = 1000, explorer_page_size = 100, max_explorer_pages = 10'000;
constexpr std::size_t max_auction_deals = 1000;

/// filrep writes most numbers as strings, and any member can be null.
std::vector<metric> filrep_metrics(const json::value& miner) {
  const auto& deals = miner["storageDeals"];
  const std::pair<const char*, const json::value&> members[] = {
      {"score", miner["score"]},           {"rank", miner["rank"]},       {"uptime", miner["uptimeAverage"]},
      {"country", miner["isoCode"]},       {"region", miner["region"]},   {"free_space", miner["freeSpace"]},
      {"power", miner["qualityAdjPower"]}, {"price", miner["price"]},     {"verified_price", miner["verifiedPrice"]},
      {"deals", deals["total"]},           {"slashed", deals["slashed"]}, {"success_rate", deals["successRate"]}};
  // `status` stays true for providers that have long been gone.
  const bool available =
      miner.has("reachability") ? miner["reachability"].text == "reachable" : miner["status"].boolean();
  std::vector<metric> found{{"available", available ? "true" : "false"}};
  for (const auto& [name, value] : members)
    if (metric m{name, value.string()}; is_valid_metric(m))
      found.push_back(std::move(m));
  return found;
}

http::client_request auctioneer_request(const auctioneer_client& to, const std::string& path) {
  http::client_request request{.url = to.url + path, .max_body = 1 << 20};
  if (!to.token.empty())
    request.fields.add("Authorization", "Bearer " + to.token);
  return request;
}

} // namespace

result<metric_update> read_filrep(web& net, const std::string& url) {
  const auto client = net.client();
  const auto pages = url + "/api/v1/miners?limit=" + std::to_string(filrep_page_size) + "&offset=";
  metric_update update;
  for (std::size_t offset = 0; offset < max_source_providers;) {
    WEIR_TRY(const auto page, fetch_json(*client, "filrep", {.url = pages + std::to_string(offset)}));
    if (!page["miners"].is_array())
      return fail(errc::protocol, "filrep's answer has no list `miners`.");
    for (const auto& miner : page["miners"].items)
      if (const auto id = parse_provider_id(miner["address"].text))
        update.providers.push_back({{}, *id, filrep_metrics(miner)});
    offset += page["miners"].items.size();
    if (page["miners"].items.empty() || offset >= page["pagination"]["total"].u64().value_or(0))
      break;
  }
  return update;
}

result<std::vector<deal_id>> explorer_client::list_deals(const address& client, deal_id after) {
  const auto connection = net->client();
  const auto list = url + "/api/v1/deal/list?address=" + filecoin::to_text(client)
                    + "&pageSize=" + std::to_string(explorer_page_size) + "&page=";
  auto& listing = unfinished[client];
  if (listing.after != after)
    listing = {after};
  auto& found = listing.found;
  for (auto& number = listing.next_page; number < max_explorer_pages; ++number) {
    WEIR_TRY(const auto page, fetch_json(*connection, "The explorer", {.url = list + std::to_string(number)}));
    if (!page["deals"].is_array())
      return fail(errc::protocol, "The explorer's answer has no list `deals`.");
    const auto before = found.size();
    for (const auto& listed : page["deals"].items)
      if (const auto id = listed["id"].u64(); id && *id > after.value)
        found.emplace_back(*id);
    if (found.size() == before)
      break;
  }
  const std::set<deal_id> all{found.begin(), found.end()}; // new deals move older ones to later pages
  unfinished.erase(client);
  return std::vector<deal_id>{all.begin(), all.end()};
}

result<std::string> auctioneer_client::submit(const auction_request& wanted) const {
  auto request = auctioneer_request(*this, "/auction-data");
  request.verb = "POST";
  request.fields.add("Content-Type", "application/json");
  request.body = json::object({{"payloadCid", wanted.root.text()},
                               {"pieceCid", wanted.piece.text()},
                               {"pieceSize", wanted.piece_size},
                               {"repFactor", wanted.replicas},
                               {"carURL", json::object({{"url", wanted.url}})}})
                     .dump();
  WEIR_TRY(const auto answer, fetch_json(*net->client(), "The auctioneer", std::move(request)));
  if (answer["id"].text.empty() || answer["id"].text.size() > 128)
    return fail(errc::protocol, "The auctioneer's answer has no valid `id`.");
  return answer["id"].text;
}

result<auction_status> auctioneer_client::query(const std::string& id) const {
  const auto fetched = fetch_json(*net->client(), "The auctioneer",
                                  auctioneer_request(*this, "/storagerequest/" + http::percent_encode(id)));
  if (!fetched) {
    // broker-core answers 500 for a job that it does not know.
    auto why = fetched.error();
    // wording of the auctioneer
    if (why.code == errc::protocol && why.message.find("storage request info: not found") != std::string::npos)
      why.code = errc::not_found;
    return why;
  }
  const auto& answer = *fetched;
  const auto& code = answer["request"]["status_code"].text;
  auction_status found{code == "Success" || code == "Error", {}};
  for (const auto& made : answer["deals"].items)
    if (const auto number = made["deal_id"].u64().value_or(0); number != 0 && found.deals.size() < max_auction_deals)
      found.deals.emplace_back(number);
  return found;
}

} // namespace weir::datasets

#include "adapters/routing/http_source.hpp"

#include "adapters/json/external.hpp"
#include "adapters/libp2p/core/address.hpp"
#include "messages/types/base64.hpp"

#include <algorithm>

namespace weir::routing {

namespace {

constexpr const char* ipns_record_type = "application/vnd.ipfs.ipns-record";
constexpr std::size_t max_router_response = 1 << 20;
constexpr loop::milliseconds http_router_timeout{30'000};

void add_json_route(peer_routes& into, const json::value& peer, const std::string& url) {
  const auto id = libp2p::peer_id::parse(peer["ID"].text);
  if (!id)
    return;
  peer_route route{id->text(), {}, url};
  const auto suffix = "/p2p/" + route.id;
  for (const auto& item : peer["Addrs"].items) {
    const auto size = item.text.size() - (item.text.ends_with(suffix) ? suffix.size() : 0);
    if (const auto address = libp2p::multiaddr::parse(item.text.substr(0, size)))
      route.addresses.push_back(address->text());
  }
  merge_route(into, route, max_routes);
}

/// A peer that lists no protocols may have any.
bool offers_blocks(const json::value& peer) {
  const auto& protocols = peer["Protocols"].items;
  return !peer["Schema"].text.starts_with("graphsync")
         && (protocols.empty() || std::ranges::any_of(protocols, [](const json::value& protocol) {
               return !protocol.text.starts_with("transport-graphsync");
             }));
}

/// IPNI metadata lists transports by ascending code: bitswap (0x0900), graphsync (0x0910) and HTTP (0x0920).
bool metadata_offers_blocks(const json::value& metadata) {
  constexpr std::string_view bitswap = "\x80\x12", gateway{"\xa0\x12\0", 3};
  const auto data = base64_decode(metadata.text).value_or({});
  const auto text = as_text(data);
  return text.starts_with(bitswap) || text.starts_with(gateway.substr(0, 2)) || text.ends_with(gateway);
}

class http_source : public source {
public:
  http_source(http::client& client, std::string url, http_api api) : client_{client}, url_{std::move(url)}, api_{api} {}

  void providers_of(const find_providers& wanted, const callback<peer_routes>& done) override {
    const auto id = cid::v1(wanted.cid.codec(), wanted.cid.multihash()).text();
    get_routes((api_ == http_api::indexer ? "/cid/" : "/routing/v1/providers/") + id, done);
  }

  void addresses_of(const std::string& name, const callback<peer_routes>& done) override {
    api_ == http_api::indexer ? done(fail(errc::unsupported)) : get_routes("/routing/v1/peers/" + name, done);
  }

  void record_of(const std::string& name, const callback<bytes>& done) override {
    if (api_ == http_api::indexer)
      return done(fail(errc::unsupported));
    send({.url = "/routing/v1/ipns/" + name, .fields = {{"Accept", ipns_record_type}}},
         [done](const result<std::string>& body) { body ? done(to_bytes(as_bytes(*body))) : done(body.error()); });
  }

  void publish(const announce& what, const callback<std::size_t>& done) override {
    if (api_ == http_api::indexer || !what.cid.empty())
      return done(fail(errc::unsupported));
    send({.verb = "PUT",
          .url = "/routing/v1/ipns/" + what.record.name,
          .fields = {{"Content-Type", ipns_record_type}},
          .body = what.record.data},
         [done](const result<std::string>& body) { body ? done(std::size_t{1}) : done(body.error()); });
  }

private:
  void get_routes(const std::string& path, const callback<peer_routes>& done) {
    send({.url = path, .fields = {{"Accept", "application/json"}}},
         [done, url = url_](const result<std::string>& body) {
           if (body)
             return done(parse_routes(*body, url));
           body.error().code == errc::not_found ? done(peer_routes{}) : done(body.error());
         });
  }

  /// The URL of `request` is a path below the router's.
  void send(http::client_request request, const callback<std::string>& done) {
    request.url.insert(0, url_);
    request.max_body = max_router_response;
    request.timeout = http_router_timeout;
    client_.fetch(std::move(request), [done, url = url_](const result<http::client_response>& response) {
      if (!response)
        return done(fail(errc::unreachable, "The HTTP router failed: " + response.error().message, url));
      if (response->status / 100 == 2)
        return done(response->body);
      done(fail(response->status == 404 ? errc::not_found : errc::protocol,
                "The HTTP router answered with status " + std::to_string(response->status) + ".", url));
    });
  }

  http::client& client_;
  std::string url_;
  http_api api_;
};

} // namespace

std::unique_ptr<source> make_http_source(http::client& client, std::string url, http_api api) {
  return std::make_unique<http_source>(client, std::move(url), api);
}

result<peer_routes> parse_routes(std::string_view response, const std::string& url) {
  const auto document = json::parse_external(response);
  if (!document || !document->is_object())
    return fail(errc::protocol, "The response of the HTTP router is not a JSON object.", url);
  peer_routes routes;
  for (const auto& peer : (*document)["Peers"].items)
    add_json_route(routes, peer, url);
  for (const auto& peer : (*document)["Providers"].items)
    if (offers_blocks(peer))
      add_json_route(routes, peer, url);
  for (const auto& hash : (*document)["MultihashResults"].items)
    for (const auto& offer : hash["ProviderResults"].items)
      if (metadata_offers_blocks(offer["Metadata"]))
        add_json_route(routes, offer["Provider"], url);
  return routes;
}

void merge_route(peer_routes& into, const peer_route& route, std::size_t max) {
  auto known = std::ranges::find(into, route.id, &peer_route::id);
  if (known == into.end() && into.size() >= max)
    return;
  if (known == into.end())
    known = into.insert(known, {route.id, {}, route.source});
  auto& addresses = known->addresses;
  for (const auto& address : route.addresses)
    if (addresses.size() < libp2p::max_peer_addresses && std::ranges::find(addresses, address) == addresses.end())
      addresses.push_back(address);
}

} // namespace weir::routing

#include "adapters/routing/http_source.hpp"

#include "adapters/http/retry_after.hpp"
#include "adapters/json/external.hpp"
#include "adapters/libp2p/core/address.hpp"
#include "messages/types/base64.hpp"

#include <algorithm>
#include <ctime>

namespace weir::routing {

namespace {

constexpr const char* ipns_record_type = "application/vnd.ipfs.ipns-record";
constexpr std::size_t max_router_response = 1 << 20;
constexpr loop::milliseconds http_router_timeout{30'000};
constexpr std::int64_t default_router_pause_s = 10, max_router_pause_s = 600;
constexpr std::string_view ndjson_type = "application/x-ndjson";

// https://specs.ipfs.tech/ipips/ipip-0484/. "unknown" keeps the providers that list no protocol, or no address.
constexpr const char* protocol_filter = "?filter-protocols=unknown,transport-bitswap,transport-ipfs-gateway-http";
constexpr const char* dialable_filter =
    "&filter-addrs=unknown,tcp,quic-v1,dnsaddr,http,https,!webtransport,!webrtc,!webrtc-direct";

status router_failure(const error& why, const std::string& url) {
  return fail(errc::unreachable, "The HTTP router failed: " + why.message, url);
}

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

/// Reads a response with peers, which is either one JSON document or a line for each peer.
class route_reader {
public:
  route_reader(std::string url, std::function<void(const peer_routes&)> found)
      : url_{std::move(url)}, found_{std::move(found)} {}

  void on_head(const http::client_head& head) {
    is_success_ = head.status / 100 == 2;
    is_streamed_ = head.fields.get("Content-Type").value_or("").starts_with(ndjson_type);
  }

  void on_data(std::string_view data) {
    if (!is_success_)
      return;
    for (auto end = data.find('\n'); is_streamed_ && end != data.npos; end = data.find('\n')) {
      read_line(std::exchange(unread_, {}).append(data.substr(0, end)));
      data.remove_prefix(end + 1);
    }
    unread_ += data;
  }

  status finish() {
    if (is_streamed_) {
      read_line(unread_);
      return {};
    }
    WEIR_TRY(const auto routes, parse_routes(unread_, url_));
    found_(routes);
    return {};
  }

  bool has_routes() const { return count_ > 0; }
  bool is_full() const { return count_ >= max_routes; }

private:
  void read_line(const std::string& line) {
    if (const auto routes = is_full() ? peer_routes{} : parse_route_line(line, url_); !routes.empty()) {
      ++count_;
      found_(routes);
    }
  }

  std::string url_;
  std::function<void(const peer_routes&)> found_;
  std::string unread_;
  std::size_t count_ = 0;
  bool is_success_ = false, is_streamed_ = false;
};

/// One request for peers. The events of its call own it.
struct route_lookup {
  route_reader reader;
  status answer{};
  std::weak_ptr<http::call> call{};
  std::optional<std::stop_callback<std::function<void()>>> on_stop{};

  void cancel() const {
    if (const auto running = call.lock())
      running->cancel();
  }
};

class http_source : public source {
public:
  http_source(http::client& client, std::string url, http_api api) : client_{client}, url_{std::move(url)}, api_{api} {}

  bool is_local() const override { return is_private_url(url_); }

  void providers_of(const find_providers& wanted, const callback<peer_routes>& done) override {
    collect_routes(providers_path(wanted.cid, ""), done);
  }

  void stream_providers(const cid& block, const std::stop_token& stop,
                        const std::function<void(const peer_routes&)>& found, const callback<nothing>& done) override {
    get_routes(providers_path(block, dialable_filter), stop, found, done);
  }

  void addresses_of(const std::string& name, const callback<peer_routes>& done) override {
    api_ == http_api::indexer ? done(fail(errc::unsupported)) : collect_routes("/routing/v1/peers/" + name, done);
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
  std::string providers_path(const cid& block, const char* more_filters) const {
    const auto id = cid::v1(block.codec(), block.multihash()).text();
    return api_ == http_api::indexer ? "/cid/" + id : "/routing/v1/providers/" + id + protocol_filter + more_filters;
  }

  void collect_routes(const std::string& path, const callback<peer_routes>& done) {
    const auto all = std::make_shared<peer_routes>();
    const auto add = [all](const peer_routes& routes) {
      for (const auto& route : routes)
        merge_route(*all, route, max_routes);
    };
    get_routes(path, {}, add, [all, done](const result<nothing>& ended) { ended ? done(*all) : done(ended.error()); });
  }

  void get_routes(const std::string& path, const std::stop_token& stop,
                  const std::function<void(const peer_routes&)>& found, const callback<nothing>& done) {
    auto request = complete({.url = path, .fields = {{"Accept", std::string{ndjson_type} + ", application/json"}}});
    if (!request)
      return done(request.error());
    const std::shared_ptr<route_lookup> lookup{new route_lookup{{url_, found}}};
    auto on_head = [this, lookup](const http::client_head& head) {
      lookup->answer = check_status(head.status, head.fields);
      lookup->reader.on_head(head);
    };
    auto on_data = [lookup](bytes_view data) {
      lookup->reader.on_data(as_text(data));
      if (lookup->reader.is_full())
        lookup->cancel();
    };
    auto on_done = [lookup, done, url = url_](const status& transferred) {
      lookup->on_stop.reset();
      auto outcome = lookup->answer;
      if (outcome)
        outcome = transferred ? lookup->reader.finish() : router_failure(transferred.error(), url);
      // A stream that breaks off has still given its peers.
      outcome || lookup->reader.has_routes() || outcome.error().code == errc::not_found ? done(nothing{})
                                                                                        : done(outcome.error());
    };
    lookup->call = client_.stream(*std::move(request), {on_head, on_data, on_done});
    lookup->on_stop.emplace(stop, [&loop = client_.loop(), weak = std::weak_ptr{lookup}] {
      loop.wake([weak] {
        if (const auto running = weak.lock())
          running->cancel();
      });
    });
  }

  void send(http::client_request partial, const callback<std::string>& done) {
    auto request = complete(std::move(partial));
    if (!request)
      return done(request.error());
    client_.fetch(*std::move(request), [this, done](const result<http::client_response>& response) {
      const auto outcome =
          response ? check_status(response->status, response->fields) : router_failure(response.error(), url_);
      outcome ? done(response->body) : done(outcome.error());
    });
  }

  /// The URL of `request` is a path below the router's. Fails while the router is paused.
  result<http::client_request> complete(http::client_request request) const {
    if (client_.loop().now() < paused_until_)
      return fail(errc::unreachable, "The HTTP router has asked for fewer requests, and is paused.", url_);
    request.url.insert(0, url_);
    request.max_body = max_router_response;
    request.timeout = http_router_timeout;
    return request;
  }

  status check_status(int code, const http::headers& fields) {
    if (code / 100 == 2)
      return {};
    const auto asked =
        http::retry_after_seconds(fields.get("Retry-After").value_or(""), std::time(nullptr), max_router_pause_s);
    if (code == 429 || code == 503)
      paused_until_ =
          client_.loop().now() + std::chrono::seconds{asked == 0 && code == 429 ? default_router_pause_s : asked};
    return fail(code == 404 ? errc::not_found : errc::protocol,
                "The HTTP router answered with status " + std::to_string(code) + ".", url_);
  }

  http::client& client_;
  std::string url_;
  http_api api_;
  loop::milliseconds paused_until_{0};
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

peer_routes parse_route_line(std::string_view line, const std::string& url) {
  peer_routes routes;
  const auto record = json::parse_external(line).value_or({});
  if (record.has("Provider") ? metadata_offers_blocks(record["Metadata"]) : offers_blocks(record))
    add_json_route(routes, record.has("Provider") ? record["Provider"] : record, url);
  return routes;
}

bool is_private_url(const std::string& url) {
  const auto host = http::parse_url(url).value_or({}).host;
  const auto address = libp2p::multiaddr::parse((host.find(':') == host.npos ? "/ip4/" : "/ip6/") + host + "/tcp/1");
  return host == "localhost" || (address && !libp2p::in_scope(*address, libp2p::address_scope::public_only));
}

void merge_route(peer_routes& into, const peer_route& route, std::size_t max) {
  auto known = std::ranges::find(into, route.id, &peer_route::id);
  if (known == into.end() && into.size() >= max)
    return;
  if (known == into.end())
    known = into.insert(known, {route.id, {}, route.source});
  auto& addresses = known->addresses;
  for (const auto& address : route.addresses)
    if (addresses.size() < libp2p::max_candidate_addresses && std::ranges::find(addresses, address) == addresses.end())
      addresses.push_back(address);
}

} // namespace weir::routing

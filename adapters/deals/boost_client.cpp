#include "adapters/deals/boost_client.hpp"

#include "adapters/libp2p/core/transport_address.hpp"

namespace weir::deals {

namespace {

constexpr loop::milliseconds boost_dial_timeout{10'000}, retrieval_url_lifetime{60'000};
constexpr std::size_t max_boost_connections = 256;

result<std::vector<std::string>> read_retrieval_urls(bytes_view response) {
  auto transports = libp2p::boost_deals::decode_transports(response);
  if (!transports)
    return fail(errc::protocol, transports.error().message);
  std::vector<std::string> addresses;
  for (const auto& transport : *transports)
    for (const auto& address : transport.addresses)
      if ((transport.name == "http" || transport.name == "https") && addresses.size() < libp2p::max_peer_addresses)
        addresses.push_back(address.text());
  auto urls = filecoin::base_urls(addresses);
  return urls ? urls : fail(errc::unsupported, "The provider offers no retrieval over HTTP.");
}

} // namespace

std::optional<libp2p::peer_info> boost_peer(const std::vector<std::string>& multiaddrs) {
  std::optional<libp2p::peer_info> found;
  for (const auto& text : multiaddrs) {
    auto peer = libp2p::peer_info::parse(text);
    if (!peer || peer->addresses.empty() || (found && found->id != peer->id))
      continue;
    const auto& address = peer->addresses.front();
    if (!libp2p::is_dialable(address) || libp2p::has_relay_part(address))
      continue;
    if (!found)
      found = libp2p::peer_info{peer->id, {}};
    found->add(address);
  }
  return found;
}

result<std::unique_ptr<boost_client>> boost_client::start(loop::uv_loop& loop, std::function<bool()> public_only) {
  WEIR_TRY(auto self, libp2p::identity::generate());
  libp2p::host_options options;
  options.limits.dial_timeout = boost_dial_timeout;
  options.limits.max_connections = max_boost_connections;
  options.limits.max_peer_memory = 1 << 20;
  options.limits.max_memory = 64 << 20;
  WEIR_TRY(auto host, libp2p::host::start(self, std::move(options)));
  return std::unique_ptr<boost_client>{new boost_client{loop, std::move(public_only), std::move(host)}};
}

void boost_client::call(const libp2p::peer_info& peer, libp2p::boost_deals::request_kind kind, const bytes& request,
                        loop::milliseconds timeout, libp2p::handler<bytes> done) {
  auto scope = public_only_() ? libp2p::address_scope::public_only : libp2p::address_scope::any;
  libp2p::boost_deals::call(*host_, {peer, scope, timeout}, kind, request,
                            [&loop = loop_, done = std::move(done)](result<bytes> response) {
                              loop.wake([done, response = std::move(response)] { done(response); });
                            });
}

void boost_client::retrieval_urls(const libp2p::peer_info& peer, loop::milliseconds timeout,
                                  libp2p::handler<std::vector<std::string>> done) {
  std::erase_if(*cache_, [now = loop_.now()](const auto& entry) { return entry.second.expiry <= now; });
  if (auto known = cache_->find(peer.id); known != cache_->end()) {
    loop_.wake([done = std::move(done), urls = known->second.urls] { done(urls); });
    return;
  }
  call(peer, libp2p::boost_deals::request_kind::transports, {}, timeout,
       [&loop = loop_, cache = cache_, id = peer.id, done = std::move(done)](const result<bytes>& response) {
         auto urls = response ? read_retrieval_urls(*response) : response.error();
         if (urls)
           (*cache)[id] = {*urls, loop.now() + retrieval_url_lifetime};
         done(std::move(urls));
       });
}

} // namespace weir::deals

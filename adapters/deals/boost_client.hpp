#pragma once
// Calls Boost providers over libp2p for the deal carrier and the fetcher.
//
// The client has its own host, which only dials and has a new identity in every run. It listens on nothing, serves no
// blocks and joins no DHT, so it works without --swarm, and a provider cannot link a wallet to the node's peer id.
// Call it on the loop that it was started with. Handlers run on that loop, never from inside the call.
#include "adapters/libp2p/deals/boost.hpp"

#include <map>

namespace weir::deals {

/// The peer and its TCP, QUIC and plain WebSocket addresses among a provider's multiaddresses, which must end in
/// /p2p/ID. A WebSocket address is also an HTTP endpoint, as Curio's is.
std::optional<libp2p::peer_info> boost_peer(const std::vector<std::string>& multiaddrs);

class boost_client {
public:
  /// While `public_only` returns true, private addresses are not dialed.
  static result<std::unique_ptr<boost_client>> start(loop::uv_loop& loop, std::function<bool()> public_only);

  /// See `libp2p::boost_deals::call`. A peer that cannot be dialed is errc::unreachable.
  void call(const libp2p::peer_info& peer, libp2p::boost_deals::request_kind kind, const bytes& request,
            loop::milliseconds timeout, libp2p::handler<bytes> done);
  /// The base URLs at which the provider serves pieces. An answer is reused for a minute. errc::unsupported if the
  /// provider has no HTTP transport.
  void retrieval_urls(const libp2p::peer_info& peer, loop::milliseconds timeout,
                      libp2p::handler<std::vector<std::string>> done);

private:
  struct cached_urls {
    std::vector<std::string> urls;
    loop::milliseconds expiry;
  };
  using url_cache = std::map<libp2p::peer_id, cached_urls>;

  boost_client(loop::uv_loop& loop, std::function<bool()> public_only, std::unique_ptr<libp2p::host> host)
      : loop_{loop}, public_only_{std::move(public_only)}, host_{std::move(host)} {}

  loop::uv_loop& loop_;
  std::function<bool()> public_only_;
  std::shared_ptr<url_cache> cache_ = std::make_shared<url_cache>(); ///< handlers may outlive the client
  std::unique_ptr<libp2p::host> host_;
};

} // namespace weir::deals

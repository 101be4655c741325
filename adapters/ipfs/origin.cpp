#include "adapters/http/url.hpp"
#include "adapters/ipfs/network_fetcher.hpp"

#include <algorithm>

namespace weir::ipfs {

result<origin> origin::parse(const std::string& text) {
  const auto invalid = [&](const std::string& shown) {
    return fail(errc::invalid_argument,
                "An origin must be a multiaddr that ends in /p2p/ID, or the http or https URL of a gateway without "
                "credentials or a query.",
                shown);
  };
  if (text.size() > libp2p::multiaddr::max_size || text.find_first_of("@?#") != std::string::npos)
    return invalid({}); // it may hold a secret
  if (text.starts_with("http://") || text.starts_with("https://")) {
    if (!http::parse_url(text))
      return invalid(text);
    return origin{std::nullopt, text.substr(0, text.find_last_not_of('/') + 1)};
  }
  const auto address = libp2p::multiaddr::parse(text.substr(0, text.find("/p2p/")));
  if (address && text.find("/http") != std::string::npos)
    if (auto url = address->base_url())
      return origin{std::nullopt, *std::move(url)};
  auto peer = libp2p::peer_info::parse(text);
  if (!peer)
    return invalid(text);
  return origin{*std::move(peer), {}};
}

bool origin::is_dialable() const {
  return !peer || peer->addresses.empty() || std::ranges::any_of(peer->addresses, libp2p::is_dialable);
}

} // namespace weir::ipfs

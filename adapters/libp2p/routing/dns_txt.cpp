#include "adapters/libp2p/routing/dns_txt.hpp"

#include <cstring>

namespace weir::libp2p {

result<sockaddr_in> parse_dns_server(const std::string& text) {
  const auto colon = text.find(':');
  const auto port = colon == text.npos ? "53" : text.substr(colon + 1);
  const auto address = multiaddr::parse("/ip4/" + text.substr(0, colon) + "/tcp/" + port);
  const auto endpoint = address && port != "0" ? to_socket_address(*address) : std::nullopt;
  if (!endpoint)
    return fail(errc::invalid_argument, "A DNS server must be IPV4 or IPV4:PORT, such as 127.0.0.1:53.", text);
  sockaddr_in server{};
  std::memcpy(&server, &*endpoint, sizeof server);
  return server;
}

} // namespace weir::libp2p

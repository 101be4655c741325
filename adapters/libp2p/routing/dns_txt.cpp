#include "adapters/libp2p/routing/dns_txt.hpp"

#include "adapters/libp2p/host/resolver.hpp"

#include <algorithm>
#include <cstring>

#include <netdb.h>
#include <resolv.h>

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

result<std::vector<std::string>> query_txt(const std::string& name, const std::optional<sockaddr_in>& server) {
  struct __res_state state {};
  if (res_ninit(&state) != 0)
    return fail(errc::io, "The system's DNS configuration cannot be read.");
  const auto configured = state.nscount;
  if (server) {
    state.nsaddr_list[0] = *server;
    state.nscount = 1;
  }
  bytes response(NS_MAXMSG);
  const int size = res_nquery(&state, name.c_str(), ns_c_in, ns_t_txt, response.data(), NS_MAXMSG);
  const bool absent = state.res_h_errno == HOST_NOT_FOUND || state.res_h_errno == NO_DATA;
  state.nscount = configured; // res_nclose frees this many entries
  res_nclose(&state);
  if (size < 0)
    return absent ? fail(errc::not_found, "DNS has no TXT record for this name.", name)
                  : fail(errc::unreachable, "The DNS lookup failed.", name);
  response.resize(std::min(response.size(), static_cast<std::size_t>(size)));
  return parse_txt_response(response);
}

} // namespace weir::libp2p

#include "adapters/libp2p/core/transport_address.hpp"

#include <algorithm>
#include <span>
#include <uv.h>

namespace weir::libp2p {

namespace {

transport_kind direct_transport_of(std::span<const multiaddr::part> parts) {
  namespace code = address_code;
  const auto hosts = {code::ip4, code::ip6, code::dns, code::dns4, code::dns6};
  if (parts.empty() || std::ranges::count(hosts, parts.front().code) == 0)
    return transport_kind::none;
  const auto continues_with = [&](std::initializer_list<std::uint64_t> codes) {
    return std::ranges::equal(parts.subspan(1), codes, {}, &multiaddr::part::code);
  };
  if (continues_with({code::tcp}))
    return transport_kind::tcp;
  if (continues_with({code::udp, code::quic_v1}))
    return transport_kind::quic;
  return continues_with({code::tcp, code::ws}) ? transport_kind::websocket : transport_kind::none;
}

} // namespace

transport_kind transport_of(const multiaddr& address) {
  const std::span parts{address.parts()};
  if (parts.size() < 2 || parts.back().code != address_code::p2p_circuit)
    return direct_transport_of(parts);
  const auto relay = parts.first(parts.size() - 2);
  const bool is_reachable = relay.empty() || direct_transport_of(relay) != transport_kind::none
                            || (relay.size() == 1 && relay.front().code == address_code::dnsaddr);
  return is_reachable && parts[relay.size()].code == address_code::p2p ? transport_kind::circuit : transport_kind::none;
}

std::optional<sockaddr_storage> endpoint_of(const multiaddr& address) {
  const auto& parts = address.parts();
  if (direct_transport_of(parts) == transport_kind::none)
    return std::nullopt;
  const auto* ip = parts[0].value.c_str();
  const int port = std::stoi(parts[1].value);
  sockaddr_storage out{};
  if ((parts[0].code == address_code::ip4 && uv_ip4_addr(ip, port, reinterpret_cast<sockaddr_in*>(&out)) == 0)
      || (parts[0].code == address_code::ip6 && uv_ip6_addr(ip, port, reinterpret_cast<sockaddr_in6*>(&out)) == 0))
    return out;
  return std::nullopt;
}

result<multiaddr> address_at(const sockaddr_storage& endpoint, transport_kind kind) {
  WEIR_TRY(auto tcp, from_socket_address(endpoint));
  if (kind == transport_kind::tcp)
    return tcp;
  auto text = tcp.text();
  if (kind == transport_kind::websocket)
    return multiaddr::parse(text + "/ws");
  return multiaddr::parse(text.replace(text.find("/tcp/"), 5, "/udp/") + "/quic-v1");
}

result<peer_info> relay_of(const multiaddr& circuit) {
  const auto text = circuit.text();
  if (transport_of(circuit) != transport_kind::circuit)
    return fail(errc::unsupported, "The address does not lead through a relay.", text);
  return peer_info::parse(text.substr(0, text.rfind('/')));
}

result<multiaddr> circuit_through(const peer_id& relay, const multiaddr& address) {
  auto text = address.text();
  if (!address.parts().empty() && address.parts().back().code == address_code::p2p)
    text.erase(text.rfind("/p2p/"));
  return multiaddr::parse(text + "/p2p/" + relay.text() + "/p2p-circuit");
}

} // namespace weir::libp2p

#pragma once
// Which transport a multiaddr names, and how to reach it.
#include "adapters/libp2p/core/address.hpp"

namespace weir::libp2p {

namespace address_code {
inline constexpr std::uint64_t udp = 0x0111, p2p_circuit = 0x0122, quic_v1 = 0x01cd, ws = 0x01dd;
} // namespace address_code

/// HOST is an IP address or a DNS name.
enum class transport_kind : std::uint8_t {
  none,
  tcp,       ///< HOST/tcp/PORT
  quic,      ///< HOST/udp/PORT/quic-v1
  websocket, ///< HOST/tcp/PORT/ws
  circuit    ///< RELAY/p2p/ID/p2p-circuit, where RELAY is one of the above, a /dnsaddr, or nothing
};

transport_kind transport_of(const multiaddr& address);

/// The IP address and port of a TCP, QUIC or WebSocket address. Nothing for a name or any other address.
std::optional<sockaddr_storage> endpoint_of(const multiaddr& address);
/// The reverse. `kind` is tcp, quic or websocket.
result<multiaddr> address_at(const sockaddr_storage& endpoint, transport_kind kind);

/// The relay of a circuit address. errc::unsupported for any other address.
result<peer_info> relay_of(const multiaddr& circuit);
/// RELAY/p2p/ID/p2p-circuit. A /p2p/ID at the end of `address` is replaced.
result<multiaddr> circuit_through(const peer_id& relay, const multiaddr& address);

} // namespace weir::libp2p

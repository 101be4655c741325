#pragma once
// Hosts that listen on one chosen transport, and a plain UDP socket for talking to them.
#include "adapters/libp2p/quic/udp_socket.hpp"
#include "storage/support/file.hpp"
#include "tests/libp2p/support.hpp"

#include <netinet/in.h>

namespace weir::libp2p::test {

inline constexpr const char *tcp_loopback = "/ip4/127.0.0.1/tcp/0", *quic_loopback = "/ip4/127.0.0.1/udp/0/quic-v1",
                            *websocket_loopback = "/ip4/127.0.0.1/tcp/0/ws";

inline host_options listening_on(const std::string& address) {
  auto options = loopback_options();
  options.listen = {address_of(address)};
  return options;
}

/// Serves /mirror, which returns one message.
inline void serve_mirror(host& server) {
  must(server.add_protocol("/mirror", [](const stream_ptr& client) {
    client->read_message(16 << 20, never, [client](const auto& message) {
      if (message && *message)
        client->write_message(**message);
    });
  }));
}

inline bool mirrors(host& from, const host& to, const bytes& message) {
  return must(round_trip(from, to.info().id, "/mirror", framed(message))) == message;
}

/// A blocking UDP socket on a free loopback port.
class plain_udp {
public:
  plain_udp() : socket_{::socket(AF_INET, SOCK_DGRAM, 0)}, own_{endpoint_of(address_of(quic_loopback)).value()} {
    socklen_t size = sizeof own_;
    EXPECT_EQ(::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&own_), sizeof(sockaddr_in)), 0);
    EXPECT_EQ(getsockname(socket_.get(), reinterpret_cast<sockaddr*>(&own_), &size), 0);
  }
  multiaddr address() const { return must(address_at(own_, transport_kind::quic)); }
  void send(const multiaddr& to, bytes_view datagram) const {
    const auto name = endpoint_of(to).value();
    ::sendto(socket_.get(), datagram.data(), datagram.size(), 0, reinterpret_cast<const sockaddr*>(&name),
             sizeof(sockaddr_in));
  }
  std::pair<multiaddr, bytes> receive() const {
    bytes datagram(2048);
    sockaddr_storage from{};
    socklen_t size = sizeof from;
    const auto read =
        ::recvfrom(socket_.get(), datagram.data(), datagram.size(), 0, reinterpret_cast<sockaddr*>(&from), &size);
    datagram.resize(read > 0 ? static_cast<std::size_t>(read) : 0);
    return {must(address_at(from, transport_kind::quic)), datagram};
  }

private:
  file_descriptor socket_;
  sockaddr_storage own_;
};

} // namespace weir::libp2p::test

#pragma once
// The QUIC transport of a host: its UDP sockets, and the table that leads each datagram to its connection.
// A listening socket also dials, so that peers see the address at which a NAT lets them answer. Loop thread only.
#include "adapters/libp2p/quic/udp_socket.hpp"
#include "adapters/libp2p/transport/connection.hpp"

#include <unordered_map>

namespace weir::libp2p::quic {

/// What `connection::security` says of a QUIC connection.
inline constexpr std::string_view quic_security = "/quic-v1";
inline constexpr std::size_t connection_id_size = 12;

/// False in a build without ngtcp2, where listening and dialing fail.
bool is_available();

class session;
struct tls_credentials;

class endpoint {
public:
  /// Returns the connection for a new peer at this address, or null to refuse it.
  using acceptor = std::function<std::shared_ptr<connection>(const multiaddr& remote)>;

  /// Opens no socket yet.
  endpoint(loop::uv_loop& loop, const identity& self, acceptor accept);
  endpoint(const endpoint&) = delete;
  endpoint& operator=(const endpoint&) = delete;

  /// Returns the address with its port. errc::io if it cannot be bound.
  result<multiaddr> listen(const multiaddr& address);
  /// The session for `connection::dial_over`. ICMP errors end the dial, unless it is part of a hole punch.
  std::unique_ptr<transport_session> make_dialer(connection& link, bool is_hole_punch);
  /// Sends a datagram of random bytes, which makes a NAT let in packets from that address.
  void send_probe(const multiaddr& address);
  /// Handles a datagram, which is not empty. `accepts` says whether its socket is a listener.
  void on_datagram(udp_socket& socket, const udp_path& path, bytes_view datagram, bool accepts);
  /// Closes the sockets. Close all connections first.
  void close();

private:
  friend class session;

  result<std::unique_ptr<udp_socket>> bind(const sockaddr_storage& address, bool accepts);
  result<udp_socket*> socket_for(const sockaddr_storage& remote);
  void on_first_packet(udp_socket& socket, const udp_path& path, bytes_view datagram);
  void on_stray_packet(udp_socket& socket, const udp_path& path, bytes_view datagram, bytes_view id);
  void on_undeliverable(bytes_view quoted);
  /// Counts a packet that answers one from outside any connection. Returns whether the rate allows it.
  bool may_answer_stray();

  loop::uv_loop& loop_;
  const identity& self_;
  acceptor accept_;
  std::shared_ptr<tls_credentials> credentials_; ///< made with the first socket
  /// The first is the same after a restart, so that the host can reset the connections of its previous run.
  bytes reset_secret_, retry_secret_;
  std::vector<std::unique_ptr<udp_socket>> listeners_, dial_sockets_;
  /// By the host's connection ids, and by the peers' reset tokens.
  std::unordered_map<std::string, session*> by_id_, by_reset_token_;
  milliseconds stray_period_{};
  std::size_t stray_answers_ = 0;
};

} // namespace weir::libp2p::quic

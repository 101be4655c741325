#pragma once
// A UDP socket for QUIC. It uses Linux's socket options directly, because libuv offers neither the local address of a
// datagram, nor ICMP errors, nor segmentation offload. Loop thread only.
#include "adapters/libp2p/core/transport_address.hpp"
#include "adapters/loop/uv_loop.hpp"

namespace weir::libp2p::quic {

struct udp_path {
  sockaddr_storage local{}, remote{};
};

socklen_t size_of(const sockaddr_storage& address);
bool is_wildcard(const sockaddr_storage& address);
bool same_ip(const sockaddr_storage& first, const sockaddr_storage& second);
/// The address that the machine sends from to reach `remote`. It sends nothing. errc::unreachable without a route.
result<sockaddr_storage> source_for(const sockaddr_storage& remote);

class udp_socket {
public:
  /// The most that `send` takes at once.
  static constexpr std::size_t max_batch_size = 63 << 10, max_batch_datagrams = 48;

  /// They must not destroy the socket.
  struct callbacks {
    std::function<void(udp_socket&, const udp_path&, bytes_view datagram)> on_datagram;
    /// An ICMP message says that a datagram could not be delivered, and quotes its beginning.
    std::function<void(bytes_view quoted)> on_undeliverable;
  };

  /// errc::io if the address cannot be bound.
  static result<std::unique_ptr<udp_socket>> bind(loop::uv_loop& loop, const sockaddr_storage& address,
                                                  callbacks events);
  udp_socket(const udp_socket&) = delete;
  udp_socket& operator=(const udp_socket&) = delete;
  ~udp_socket();

  const sockaddr_storage& bound() const { return bound_; }
  /// Sends `data` as datagrams of `segment_size` bytes, of which the last may be shorter. What the kernel does not
  /// take is lost, as it might be on the way.
  void send(const udp_path& path, bytes_view data, std::size_t segment_size);
  void send(const udp_path& path, bytes_view datagram) { send(path, datagram, datagram.size()); }

private:
  struct poller;

  udp_socket(int descriptor, callbacks events) : descriptor_{descriptor}, events_{std::move(events)} {}
  void start_polling();
  void receive();
  void receive_errors();
  /// Returns 0 or the error number.
  int send_message(const udp_path& path, bytes_view data, std::size_t segment_size) const;

  int descriptor_;
  callbacks events_;
  sockaddr_storage bound_{};
  poller* poller_ = nullptr; ///< outlives this object until libuv has closed the handle
  bool can_segment_ = false;
};

} // namespace weir::libp2p::quic

#pragma once
// TCP sockets on libuv. Loop thread only. Destroying a socket closes it and drops its callbacks and unsent data.
#include "adapters/libp2p/transport/byte_pipe.hpp"
#include "adapters/loop/uv_loop.hpp"

namespace weir::libp2p {

class tcp_socket : public byte_pipe {
public:
  explicit tcp_socket(loop::uv_loop& loop);
  tcp_socket(const tcp_socket&) = delete;
  tcp_socket& operator=(const tcp_socket&) = delete;
  ~tcp_socket() override;

  /// Binds, listens and returns the address with its port.
  result<multiaddr> listen(const multiaddr& address, std::function<void(std::unique_ptr<tcp_socket>)> on_accept);
  /// Binds this new socket to the address of a listener, so that `connect` dials from there. Returns whether it could.
  bool share_port_of(const tcp_socket& listener);
  status connect(const multiaddr& address, handler<void> done) override;

  status start_reading(callbacks events) override;
  /// Sends what the kernel takes at once and queues a copy of the rest.
  status write(bytes_view data) override;
  /// Bytes that the kernel has not taken yet.
  std::size_t queued() const override;

  result<multiaddr> remote_address() const;

private:
  struct impl;
  impl* impl_; ///< outlives this object until libuv has closed the handle
};

} // namespace weir::libp2p

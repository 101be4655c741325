#pragma once
// TCP sockets on libuv. Loop thread only. Destroying a socket closes it and drops its callbacks and unsent data.
#include "adapters/libp2p/core/address.hpp"
#include "adapters/libp2p/core/handler.hpp"
#include "adapters/loop/uv_loop.hpp"

namespace weir::libp2p {

class tcp_socket {
public:
  explicit tcp_socket(loop::uv_loop& loop);
  tcp_socket(const tcp_socket&) = delete;
  tcp_socket& operator=(const tcp_socket&) = delete;
  ~tcp_socket();

  /// Binds, listens and returns the address with its port.
  result<multiaddr> listen(const multiaddr& address, std::function<void(std::unique_ptr<tcp_socket>)> on_accept);
  /// If this returns an error, `done` is not called.
  status connect(const multiaddr& address, handler<void> done);

  struct callbacks {
    std::function<void(bytes_view)> on_data;
    std::function<void()> on_written;
    std::function<void(const error&)> on_end;
  };
  status start_reading(callbacks events);
  /// Sends what the kernel takes at once and queues a copy of the rest.
  status write(bytes_view data);
  /// Bytes that the kernel has not taken yet.
  std::size_t queued() const;

  result<multiaddr> remote_address() const;

private:
  struct impl;
  impl* impl_; ///< outlives this object until libuv has closed the handle
};

} // namespace weir::libp2p

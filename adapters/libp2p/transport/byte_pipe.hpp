#pragma once
// An ordered byte stream that is not yet secured: a TCP socket, a WebSocket or a circuit through a relay.
// Loop thread only. Destroying a pipe closes it and drops its callbacks, and a callback may do so.
#include "adapters/libp2p/core/address.hpp"
#include "adapters/libp2p/core/handler.hpp"

namespace weir::libp2p {

class byte_pipe {
public:
  struct callbacks {
    std::function<void(bytes_view)> on_data;
    std::function<void()> on_written;
    std::function<void(const error&)> on_end;
  };

  virtual ~byte_pipe() = default;

  /// If this returns an error, `done` is not called.
  virtual status connect(const multiaddr& address, handler<void> done) = 0;
  virtual status start_reading(callbacks events) = 0;
  /// Sends what it can at once and queues a copy of the rest. `on_written` follows if it has queued bytes.
  virtual status write(bytes_view data) = 0;
  virtual std::size_t queued() const = 0;
};

} // namespace weir::libp2p

#pragma once
// libp2p over WebSocket (https://github.com/libp2p/specs/tree/master/websockets), without TLS. Loop thread only.
#include "adapters/libp2p/transport/socket.hpp"

namespace weir::libp2p {

/// A client's socket is not connected yet: the pipe's `connect` takes an address that ends in /tcp/PORT/ws.
std::unique_ptr<byte_pipe> make_websocket_pipe(std::unique_ptr<tcp_socket> socket, bool is_client);

} // namespace weir::libp2p

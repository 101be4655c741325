#pragma once
// The ping protocol: the listener echoes blocks of 32 bytes. Loop thread only.
#include "adapters/libp2p/transport/stream.hpp"

namespace weir::libp2p {

inline constexpr const char* ping_protocol = "/ipfs/ping/1.0.0";

/// Echoes until the peer closes the stream or is silent for `timeout`.
void serve_ping(const stream_ptr& peer, milliseconds timeout);
void send_ping(const stream_ptr& peer, milliseconds timeout, handler<std::chrono::microseconds> done);

} // namespace weir::libp2p

#pragma once
// Runs multistream-select on a new stream. Loop thread only.
#include "adapters/libp2p/transport/multistream.hpp"
#include "adapters/libp2p/transport/transport_stream.hpp"

namespace weir::libp2p {

/// Passes on the stream once it has a protocol, and resets it on failure. `timeout` applies to each message.
void negotiate_stream(std::shared_ptr<transport_stream> opened, negotiation side, milliseconds timeout,
                      handler<stream_ptr> done);

} // namespace weir::libp2p

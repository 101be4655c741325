#pragma once
// A circuit: a stream to a relay, which passes its bytes on to another peer. Loop thread only.
#include "adapters/libp2p/transport/byte_pipe.hpp"
#include "adapters/libp2p/transport/stream.hpp"

namespace weir::libp2p::circuit {

/// Connects to the relay and opens a hop stream.
using hop_opener = std::function<void(handler<stream_ptr>)>;

/// The pipe's `connect` asks the relay for a circuit to `target`.
std::unique_ptr<byte_pipe> make_outbound_pipe(hop_opener open, peer_id target);
/// `stop` is a stop stream whose request has been granted.
std::unique_ptr<byte_pipe> make_inbound_pipe(stream_ptr stop);

} // namespace weir::libp2p::circuit

#pragma once
// Noise_XX_25519_ChaChaPoly_SHA256 as libp2p uses it (https://github.com/libp2p/specs/tree/master/noise).
#include "adapters/libp2p/transport/secure_channel.hpp"

namespace weir::libp2p {

/// The end that dialed is the initiator. An empty `expected` accepts any peer.
std::unique_ptr<secure_channel> make_noise_channel(const identity& self, bool initiator, const peer_id& expected);

struct noise_proof {
  peer_id peer;
  bool offers_yamux = false;
};

/// Reads a decrypted handshake payload and checks that its identity key signed `static_key`.
result<noise_proof> verify_noise_payload(bytes_view payload, bytes_view static_key);

} // namespace weir::libp2p

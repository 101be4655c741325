#pragma once
// libp2p's TLS 1.3 handshake: both ends present a certificate, and ALPN selects the stream multiplexer.
#include "adapters/libp2p/transport/secure_channel.hpp"

struct ssl_ctx_st;

namespace weir::libp2p {

/// The TLS key and certificate that a host uses for all of its connections.
class tls_context {
public:
  static result<tls_context> create(const identity& self);

  /// The end that dialed is the client. An empty `expected` accepts any peer.
  std::unique_ptr<secure_channel> make_channel(bool client, const peer_id& expected) const;

private:
  tls_context() = default;

  std::shared_ptr<ssl_ctx_st> context_;
};

} // namespace weir::libp2p

#pragma once
// libp2p's TLS handshake inside QUIC (https://github.com/libp2p/specs/tree/master/quic). It runs in GnuTLS, because
// OpenSSL 3.0 has no interface for QUIC. The certificates are made and verified by the same code as for TCP.
// Internal to the library.
#include "adapters/libp2p/core/keys.hpp"

#include <ngtcp2/ngtcp2_crypto.h>
#include <ngtcp2/ngtcp2_crypto_gnutls.h>

namespace weir::libp2p::quic {

/// The TLS key and certificate for all QUIC connections of a host.
struct tls_credentials {
  static result<std::shared_ptr<tls_credentials>> create(const identity& self);

  tls_credentials() = default;
  tls_credentials(const tls_credentials&) = delete;
  tls_credentials& operator=(const tls_credentials&) = delete;
  ~tls_credentials();

  gnutls_certificate_credentials_t certificate = nullptr;
  gnutls_priority_t algorithms = nullptr;
};

class tls_handshake {
public:
  tls_handshake() = default;
  tls_handshake(const tls_handshake&) = delete;
  tls_handshake& operator=(const tls_handshake&) = delete;
  ~tls_handshake();

  /// Becomes the TLS layer of `quic`. An empty `expected` accepts any peer.
  status attach(ngtcp2_conn& quic, std::shared_ptr<tls_credentials> credentials, peer_id expected);
  /// The peer that has proved its key. Call it when the handshake has completed.
  result<peer_id> peer() const;
  /// Why the peer's certificate was refused, if it was.
  const status& verdict() const { return verdict_; }

private:
  status verify();

  std::shared_ptr<tls_credentials> credentials_;
  gnutls_session_t session_ = nullptr;
  ngtcp2_conn* quic_ = nullptr;
  ngtcp2_crypto_conn_ref reference_{};
  peer_id expected_, verified_;
  status verdict_;
};

} // namespace weir::libp2p::quic

#pragma once
// The self-signed certificate that binds a TLS key to a libp2p identity
// (https://github.com/libp2p/specs/blob/master/tls/tls.md). Internal to the library.
#include "adapters/libp2p/core/keys.hpp"
#include "adapters/libp2p/core/openssl.hpp"

#include <openssl/x509.h>

namespace weir::libp2p {

using certificate_ptr = openssl_ptr<X509, X509_free>;

/// Creates a certificate for `tls_key` that carries the signature of `self`.
result<certificate_ptr> make_certificate(const identity& self, EVP_PKEY& tls_key);

/// Checks the validity period, the self-signature and the libp2p extension. Returns the peer that signed the key.
result<peer_id> verify_certificate(X509& certificate);

} // namespace weir::libp2p

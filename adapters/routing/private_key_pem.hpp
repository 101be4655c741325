#pragma once
// Converts an Ed25519 private key between libp2p's protobuf encoding and unencrypted PKCS #8 in PEM, the two formats
// of `ipfs key export`. OpenSSL reads and writes the PEM.
#include "messages/types/bytes.hpp"
#include "messages/types/result.hpp"

namespace weir::routing {

/// errc::invalid_argument, also for an encrypted key and for one of another type.
result<bytes> private_key_from_pem(std::string_view text);
result<std::string> private_key_to_pem(bytes_view key);

} // namespace weir::routing

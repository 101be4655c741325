#pragma once
// libp2p keys (https://github.com/libp2p/specs/blob/master/peer-ids/peer-ids.md). Weir verifies all four key types and
// signs with Ed25519. Both classes are immutable values that any thread may use.
#include "adapters/libp2p/core/peer_id.hpp"

#include <filesystem>
#include <memory>

struct evp_pkey_st;

namespace weir::libp2p {

enum class key_type : std::uint8_t { rsa = 0, ed25519 = 1, secp256k1 = 2, ecdsa = 3 };

class public_key {
public:
  /// Reads the protobuf encoding. RSA keys must have 2048 to 8192 bits. errc::malformed.
  static result<public_key> decode(bytes_view encoded);

  key_type type() const { return type_; }
  const bytes& encoded() const { return encoded_; }
  peer_id id() const { return peer_id::of_encoded_key(encoded_); }
  /// errc::signature if this key did not sign `message`.
  status verify(bytes_view message, bytes_view signature) const;

private:
  public_key() = default;

  key_type type_ = key_type::ed25519;
  bytes encoded_;
  std::shared_ptr<evp_pkey_st> key_;
};

/// An Ed25519 private key.
class identity {
public:
  static result<identity> generate();
  /// `seed` has 32 bytes.
  static result<identity> from_seed(bytes_view seed);
  /// Reads a private key in libp2p's protobuf encoding, which `ipfs key export` writes. If the file does not exist,
  /// creates it durably with a new key and mode 0600. A damaged file is errc::corrupt and is left as it is.
  static result<identity> load_or_create(const std::filesystem::path& file);

  const public_key& key() const { return public_; }
  const peer_id& id() const { return id_; }
  bytes sign(bytes_view message) const;
  /// 32 secret bytes that depend only on this key and on `purpose` (HMAC-SHA256).
  result<bytes> derive_secret(std::string_view purpose) const;

private:
  identity(std::shared_ptr<evp_pkey_st> secret, public_key key);

  std::shared_ptr<evp_pkey_st> secret_;
  public_key public_;
  peer_id id_;
};

/// Reads a private key in libp2p's protobuf encoding. errc::unsupported if it is not Ed25519, errc::malformed.
result<identity> decode_private_key(bytes_view encoded);

/// Fills `out` from the system's random generator.
status random_bytes(std::span<std::uint8_t> out);

} // namespace weir::libp2p

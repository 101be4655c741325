#pragma once
// An X25519 identity of age (https://c2sp.org/age). Weir encrypts only to its
// own identities and keeps the recipient as secret as the identity: a file that
// opens was then written by a holder of the key.
#include "messages/types/result.hpp"
#include "storage/age/secret.hpp"

namespace weir::age {

/// Immutable, so threads may share one. Every copy is wiped. Errors never contain the key.
class identity {
public:
  static constexpr std::size_t size = 32;

  /// Any 32 bytes are a key. errc::invalid_argument for another length.
  static result<identity> from_bytes(bytes_view key);
  /// The key HKDF-SHA-256(ikm = seed, salt = empty, info = label). Different labels give independent identities.
  /// errc::invalid_argument for a seed under 16 bytes.
  static result<identity> derive(bytes_view seed, std::string_view label);
  /// Parses `AGE-SECRET-KEY-1…`, without surrounding white space. errc::malformed.
  static result<identity> parse(std::string_view text);

  /// `AGE-SECRET-KEY-1…`, as `age -i` reads it. The caller wipes the text.
  std::string reveal_text() const;
  /// `age1…`, as `age -r` takes it.
  std::string reveal_recipient_text() const;
  bytes_view reveal() const { return key_.reveal(); }
  bytes_view reveal_recipient() const { return recipient_.reveal(); }

private:
  identity() = default;

  secret<size> key_, recipient_;
};

/// The identities to try on a file, in order. One identity is `{&key, 1}`.
using identities = std::span<const identity>;

} // namespace weir::age

#pragma once
// The payload of an age v1 file: a nonce, then chunks of 64 KiB that are each
// encrypted with ChaCha20-Poly1305 under their number. So any chunk can be
// decrypted, or encrypted again, without the others.
#include "storage/age/header.hpp"

namespace weir::age {

inline constexpr std::size_t nonce_size = 16;
inline constexpr std::size_t chunk_size = 64 << 10;
inline constexpr std::size_t tag_size = 16;
inline constexpr std::size_t encrypted_chunk_size = chunk_size + tag_size;

/// An empty plaintext has one empty chunk.
constexpr std::uint64_t chunk_count(std::uint64_t plain_size) {
  return plain_size == 0 ? 1 : (plain_size - 1) / chunk_size + 1;
}
/// Size of the whole file that Weir writes for a plaintext.
constexpr std::uint64_t encrypted_size(std::uint64_t plain_size) {
  return written_header_size + nonce_size + plain_size + chunk_count(plain_size) * tag_size;
}

struct new_file;

/// The payload key of one file. Immutable, so threads may share one.
class payload_cipher {
public:
  /// Starts a file with a fresh file key, ephemeral secret and nonce.
  static result<new_file> create(const identity& recipient);
  /// The key of an existing file. Errors of `open_header`; errc::malformed for a nonce of another size.
  static result<payload_cipher> open(bytes_view header, bytes_view nonce, identities keys);

  /// Encrypts chunk `index` into `out`, which is `tag_size` longer than `plain`. Only the `last` chunk may be short.
  /// The result is deterministic. Two different plaintexts under one index break the encryption, so a caller that
  /// encrypts a chunk again must prove that the result is the same before it leaves the process.
  status encrypt_chunk(std::uint64_t index, bool last, bytes_view plain, std::span<std::uint8_t> out) const;
  /// Decrypts chunk `index` into `out`, which is `tag_size` shorter than `encrypted`.
  /// errc::corrupt if it is not authentic; `out` is then zeros.
  status decrypt_chunk(std::uint64_t index, bool last, bytes_view encrypted, std::span<std::uint8_t> out) const;

private:
  payload_cipher() = default;
  static result<payload_cipher> derive(const file_key& key, bytes_view nonce);

  secret<32> key_;
};

/// The file is `header`, `nonce` and the chunks of `cipher`. Header and nonce are not secret.
struct new_file {
  bytes header, nonce;
  payload_cipher cipher;
};

} // namespace weir::age

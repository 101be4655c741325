#pragma once
// The OpenSSL primitives that age is made of. A failure inside OpenSSL is errc::internal.
#include "messages/types/result.hpp"
#include "storage/age/secret.hpp"

namespace weir::age::primitives {

using key = secret<32>;
using aead_nonce = std::array<std::uint8_t, 12>;
inline constexpr std::size_t aead_tag_size = 16;

status fill_random(std::span<std::uint8_t> out);

result<key> hkdf_sha256(bytes_view material, bytes_view salt, std::string_view info);
result<key> hmac_sha256(const key& mac_key, bytes_view data);

result<key> x25519_public(bytes_view scalar);
/// errc::malformed if the point has low order, which makes the result zero.
result<key> x25519(bytes_view scalar, bytes_view point);

/// ChaCha20-Poly1305 without associated data. The caller sizes `out`: the tag follows the ciphertext.
status aead_encrypt(const key& cipher_key, const aead_nonce& nonce, bytes_view plain, std::span<std::uint8_t> out);
/// Returns whether `encrypted` is authentic. If it is not, `out` is zeros.
result<bool> aead_decrypt(const key& cipher_key, const aead_nonce& nonce, bytes_view encrypted,
                          std::span<std::uint8_t> out);

} // namespace weir::age::primitives

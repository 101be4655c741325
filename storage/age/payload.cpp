#include "storage/age/payload.hpp"

#include "storage/age/primitives.hpp"

namespace weir::age {

namespace {

/// An 11-byte big-endian counter, then a flag for the last chunk.
primitives::aead_nonce chunk_nonce(std::uint64_t index, bool last) {
  primitives::aead_nonce nonce{};
  for (std::size_t i = 0; i < sizeof index; ++i)
    nonce[10 - i] = static_cast<std::uint8_t>(index >> 8 * i);
  nonce[11] = last ? 1 : 0;
  return nonce;
}

/// Only the last chunk may be short, and it may be empty only if it is the first too.
bool is_valid_chunk_size(std::uint64_t index, bool last, std::size_t size) {
  return size == chunk_size || (last && size < chunk_size && (size > 0 || index == 0));
}

} // namespace

result<payload_cipher> payload_cipher::derive(const file_key& key, bytes_view nonce) {
  payload_cipher cipher;
  WEIR_TRY(cipher.key_, primitives::hkdf_sha256(key.reveal(), nonce, "payload"));
  return cipher;
}

result<new_file> payload_cipher::create(const identity& recipient) {
  WEIR_TRY(auto header, make_header(recipient));
  bytes nonce(nonce_size);
  WEIR_CHECK(primitives::fill_random(nonce));
  WEIR_TRY(const auto cipher, derive(header.key, nonce));
  return new_file{std::move(header.text), std::move(nonce), cipher};
}

result<payload_cipher> payload_cipher::open(bytes_view header, bytes_view nonce, identities keys) {
  if (nonce.size() != nonce_size)
    return fail(errc::malformed, "The nonce of an age file must have 16 bytes.", std::to_string(nonce.size()));
  WEIR_TRY(const auto key, open_header(header, keys));
  return derive(key, nonce);
}

status payload_cipher::encrypt_chunk(std::uint64_t index, bool last, bytes_view plain,
                                     std::span<std::uint8_t> out) const {
  if (!is_valid_chunk_size(index, last, plain.size()) || out.size() != plain.size() + tag_size)
    return fail(errc::invalid_argument, "A chunk of an age file has an invalid size.", std::to_string(plain.size()));
  return primitives::aead_encrypt(key_, chunk_nonce(index, last), plain, out);
}

status payload_cipher::decrypt_chunk(std::uint64_t index, bool last, bytes_view encrypted,
                                     std::span<std::uint8_t> out) const {
  if (encrypted.size() == out.size() + tag_size && is_valid_chunk_size(index, last, out.size())) {
    WEIR_TRY(const bool authentic, primitives::aead_decrypt(key_, chunk_nonce(index, last), encrypted, out));
    if (authentic)
      return {};
  }
  wipe(out);
  return fail(errc::corrupt, "A chunk of the encrypted data is damaged or truncated.", std::to_string(index));
}

} // namespace weir::age

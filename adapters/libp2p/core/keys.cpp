#include "adapters/libp2p/core/keys.hpp"

#include "adapters/libp2p/core/buffer.hpp"
#include "adapters/libp2p/core/openssl.hpp"
#include "adapters/libp2p/core/protobuf.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <array>
#include <openssl/err.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/x509.h>

namespace weir::libp2p {

namespace {

constexpr std::size_t ed25519_key_size = 32, max_encoded_key = 2048;
/// A private key file is this header (type Ed25519, 64 bytes of data), the seed and the public key.
constexpr std::array<std::uint8_t, 4> private_key_header{0x08, 0x01, 0x12, 0x40};
/// The DER of a SubjectPublicKeyInfo on the curve secp256k1, up to its compressed point.
constexpr std::array<std::uint8_t, 23> secp256k1_der_header{0x30, 0x36, 0x30, 0x10, 0x06, 0x07, 0x2a, 0x86,
                                                            0x48, 0xce, 0x3d, 0x02, 0x01, 0x06, 0x05, 0x2b,
                                                            0x81, 0x04, 0x00, 0x0a, 0x03, 0x22, 0x00};

using digest_context_ptr = openssl_ptr<EVP_MD_CTX, EVP_MD_CTX_free>;

pkey_ptr key_from_der(bytes_view der, int algorithm) {
  const auto* next = der.data();
  pkey_ptr key{der.empty() ? nullptr : d2i_PUBKEY(nullptr, &next, static_cast<long>(der.size()))};
  if (!key || next != der.data() + der.size() || EVP_PKEY_get_base_id(key.get()) != algorithm)
    return nullptr;
  return key;
}

pkey_ptr load_public_key(key_type type, bytes_view data) {
  switch (type) {
  case key_type::ed25519:
    if (data.size() != ed25519_key_size)
      return nullptr;
    return pkey_ptr{EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, data.data(), data.size())};
  case key_type::secp256k1:
    return key_from_der(concat(secp256k1_der_header, data), EVP_PKEY_EC);
  case key_type::ecdsa:
    return key_from_der(data, EVP_PKEY_EC);
  case key_type::rsa:
    if (auto key = key_from_der(data, EVP_PKEY_RSA);
        key && EVP_PKEY_get_bits(key.get()) >= 2048 && EVP_PKEY_get_bits(key.get()) <= 8192)
      return key;
  }
  return nullptr;
}

bytes encode_public_key(key_type type, bytes_view data) {
  bytes out;
  pb::put_uint(out, 1, static_cast<std::uint64_t>(type));
  pb::put_bytes(out, 2, data);
  return out;
}

result<identity> create_identity_file(const std::filesystem::path& file) {
  std::array<std::uint8_t, private_key_header.size() + 2 * ed25519_key_size> content{};
  std::ranges::copy(private_key_header, content.begin());
  auto seed = std::span{content}.subspan(private_key_header.size(), ed25519_key_size);
  WEIR_CHECK(random_bytes(seed));
  WEIR_TRY(auto created, identity::from_seed(seed));
  std::ranges::copy(bytes_view{created.key().encoded()}.last(ed25519_key_size), content.end() - ed25519_key_size);
  auto written = write_file_durably(file, content, 0600);
  OPENSSL_cleanse(content.data(), content.size());
  if (!written)
    return written.error();
  return created;
}

} // namespace

result<public_key> public_key::decode(bytes_view encoded) {
  auto invalid = fail(errc::malformed, "The public key is not a valid RSA, Ed25519, secp256k1 or ECDSA key.");
  std::uint64_t type = UINT64_MAX;
  bytes_view data;
  WEIR_CHECK(pb::read(encoded, [&](const pb::field& field) {
    if (field.number == 1)
      type = field.value;
    else if (field.number == 2)
      data = field.data;
    return status{};
  }));
  if (type > static_cast<std::uint64_t>(key_type::ecdsa) || data.size() > max_encoded_key)
    return invalid;
  public_key out;
  out.type_ = static_cast<key_type>(type);
  out.key_ = load_public_key(out.type_, data);
  ERR_clear_error();
  if (!out.key_)
    return invalid;
  out.encoded_ = encode_public_key(out.type_, data);
  return out;
}

status public_key::verify(bytes_view message, bytes_view signature) const {
  digest_context_ptr context{EVP_MD_CTX_new()};
  const auto* digest = type_ == key_type::ed25519 ? nullptr : EVP_sha256();
  if (context && !signature.empty() && EVP_DigestVerifyInit(context.get(), nullptr, digest, nullptr, key_.get()) == 1
      && EVP_DigestVerify(context.get(), signature.data(), signature.size(), message.data(), message.size()) == 1)
    return {};
  ERR_clear_error();
  return fail(errc::signature, "The signature does not match the public key.", id().text());
}

identity::identity(std::shared_ptr<evp_pkey_st> secret, public_key key)
    : secret_{std::move(secret)}, public_{std::move(key)}, id_{public_.id()} {}

result<identity> identity::generate() {
  std::array<std::uint8_t, ed25519_key_size> seed{};
  WEIR_CHECK(random_bytes(seed));
  auto created = from_seed(seed);
  OPENSSL_cleanse(seed.data(), seed.size());
  return created;
}

result<identity> identity::from_seed(bytes_view seed) {
  if (seed.size() != ed25519_key_size)
    return fail(errc::invalid_argument, "An Ed25519 seed must have 32 bytes.");
  pkey_ptr secret{EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, seed.data(), seed.size())};
  std::array<std::uint8_t, ed25519_key_size> raw{};
  auto size = raw.size();
  if (!secret || EVP_PKEY_get_raw_public_key(secret.get(), raw.data(), &size) != 1)
    return fail(errc::internal, "OpenSSL could not create an Ed25519 key.");
  WEIR_TRY(auto key, public_key::decode(encode_public_key(key_type::ed25519, raw)));
  return identity{std::move(secret), std::move(key)};
}

result<identity> decode_private_key(bytes_view encoded) {
  if (encoded.size() == private_key_header.size() + 2 * ed25519_key_size
      && std::ranges::equal(encoded.first(private_key_header.size()), private_key_header)) {
    auto key = identity::from_seed(encoded.subspan(private_key_header.size(), ed25519_key_size));
    if (key && std::ranges::equal(key->id().data().last(ed25519_key_size), encoded.last(ed25519_key_size)))
      return key;
  }
  // The header of every key type has the same two field tags, with the type between them.
  if (encoded.size() > private_key_header.size() && encoded[0] == private_key_header[0]
      && encoded[2] == private_key_header[2] && encoded[1] != private_key_header[1]
      && encoded[1] <= static_cast<std::uint8_t>(key_type::ecdsa))
    return fail(errc::unsupported, "The private key is of type RSA, secp256k1 or ECDSA. Weir signs only with Ed25519.");
  return fail(errc::malformed, "The key is not an Ed25519 private key in the default format of `ipfs key export`.");
}

result<identity> identity::load_or_create(const std::filesystem::path& file) {
  auto text = read_small_file(file, 4096);
  if (!text)
    return text.error().code == errc::not_found ? create_identity_file(file) : text.error();
  auto loaded = decode_private_key(as_bytes(*text));
  if (!loaded && loaded.error().code == errc::unsupported)
    loaded = fail(errc::unsupported, loaded.error().message, file.string());
  else if (!loaded)
    loaded = fail(errc::corrupt,
                  "The identity file is not a libp2p Ed25519 private key. Restore it from a backup, or delete it to "
                  "get a new peer id.",
                  file.string());
  OPENSSL_cleanse(text->data(), text->size());
  return loaded;
}

bytes identity::sign(bytes_view message) const {
  digest_context_ptr context{EVP_MD_CTX_new()};
  bytes signature(64);
  auto size = signature.size();
  if (!context || EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, secret_.get()) != 1
      || EVP_DigestSign(context.get(), signature.data(), &size, message.data(), message.size()) != 1)
    throw std::bad_alloc{}; // with a valid key, only an allocation can fail
  return signature;
}

result<bytes> identity::derive_secret(std::string_view purpose) const {
  std::array<std::uint8_t, ed25519_key_size> seed{};
  auto size = seed.size();
  bytes out(32);
  const bool derived = EVP_PKEY_get_raw_private_key(secret_.get(), seed.data(), &size) == 1
                       && HMAC(EVP_sha256(), seed.data(), static_cast<int>(size), as_bytes(purpose).data(),
                               purpose.size(), out.data(), nullptr);
  OPENSSL_cleanse(seed.data(), seed.size());
  if (!derived)
    return fail(errc::internal, "OpenSSL could not derive a secret from the identity key.");
  return out;
}

status random_bytes(std::span<std::uint8_t> out) {
  if (RAND_bytes(out.data(), static_cast<int>(out.size())) != 1)
    return fail(errc::internal, "The system's random generator failed.");
  return {};
}

} // namespace weir::libp2p

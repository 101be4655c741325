#include "adapters/routing/private_key_pem.hpp"

#include "adapters/libp2p/core/keys.hpp"
#include "messages/types/text.hpp"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include <array>

namespace weir::routing {

namespace pem_keys {

using key_ptr = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using bio_ptr = std::unique_ptr<BIO, decltype(&BIO_free)>;

constexpr std::size_t half_size = 32, max_pem_size = 16 << 10;
/// The key type and the length, before the seed and the public key.
constexpr std::array<std::uint8_t, 4> header{0x08, 0x01, 0x12, 0x40};

int refuse_password(char* /* buffer */, int /* size */, int /* writing */, void* /* data */) {
  return -1;
}

} // namespace pem_keys

result<bytes> private_key_from_pem(std::string_view text) {
  using namespace pem_keys;
  const auto decoded = decode_text(text).value_or({});
  text = decoded;
  const bio_ptr in{text.size() > max_pem_size ? nullptr : BIO_new_mem_buf(text.data(), static_cast<int>(text.size())),
                   BIO_free};
  const key_ptr key{in ? PEM_read_bio_PrivateKey(in.get(), nullptr, refuse_password, nullptr) : nullptr, EVP_PKEY_free};
  ERR_clear_error();
  bytes out{header.begin(), header.end()};
  out.resize(header.size() + 2 * half_size);
  auto seed_size = half_size, public_size = half_size;
  if (!key || EVP_PKEY_get_base_id(key.get()) != EVP_PKEY_ED25519
      || EVP_PKEY_get_raw_private_key(key.get(), &out[header.size()], &seed_size) != 1
      || EVP_PKEY_get_raw_public_key(key.get(), &out[header.size() + half_size], &public_size) != 1)
    return fail(errc::invalid_argument, "The key is not an unencrypted Ed25519 private key in PEM.");
  return out;
}

result<std::string> private_key_to_pem(bytes_view key) {
  using namespace pem_keys;
  WEIR_CHECK(libp2p::decode_private_key(key));
  const key_ptr secret{EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, &key[header.size()], half_size),
                       EVP_PKEY_free};
  const bio_ptr out{BIO_new(BIO_s_secmem()), BIO_free};
  if (!secret || !out || PEM_write_bio_PrivateKey(out.get(), secret.get(), nullptr, nullptr, 0, nullptr, nullptr) != 1)
    return fail(errc::internal, "OpenSSL could not write the key as PEM.");
  char* data = nullptr;
  const auto size = BIO_get_mem_data(out.get(), &data);
  return std::string{data, static_cast<std::size_t>(size)};
}

} // namespace weir::routing

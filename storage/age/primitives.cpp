#include "storage/age/primitives.hpp"

#include <memory>

#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/kdf.h>
#include <openssl/rand.h>

namespace weir::age::primitives {

namespace {

template <auto Free>
struct openssl_deleter {
  template <class T>
  void operator()(T* object) const {
    Free(object);
  }
};
template <class T, auto Free>
using openssl_ptr = std::unique_ptr<T, openssl_deleter<Free>>;
using curve_key = openssl_ptr<EVP_PKEY, EVP_PKEY_free>;
using aead_context = openssl_ptr<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free>;

/// Also empties the thread's error queue, which a later TLS call would take for its own.
error openssl_failure(const char* operation) {
  ERR_clear_error();
  return fail(errc::internal, "OpenSSL could not perform an operation that encryption needs.", operation);
}

OSSL_PARAM octet_parameter(const char* name, bytes_view data) {
  return OSSL_PARAM_construct_octet_string(name, const_cast<std::uint8_t*>(data.data()), data.size());
}

curve_key private_curve_key(bytes_view scalar) {
  return curve_key{EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, nullptr, scalar.data(), scalar.size())};
}

/// Runs the cipher over `in`. The context is null on a failure.
aead_context run_aead(const key& cipher_key, const aead_nonce& nonce, bool encrypt, bytes_view in, std::uint8_t* out) {
  static const EVP_CIPHER* const cipher = EVP_CIPHER_fetch(nullptr, "ChaCha20-Poly1305", nullptr);
  aead_context context{EVP_CIPHER_CTX_new()};
  if (cipher == nullptr || !context
      || EVP_CipherInit_ex(context.get(), cipher, nullptr, cipher_key.reveal().data(), nonce.data(), encrypt ? 1 : 0)
             != 1)
    return nullptr;
  int written = 0;
  if (!in.empty() && EVP_CipherUpdate(context.get(), out, &written, in.data(), static_cast<int>(in.size())) != 1)
    return nullptr;
  return context;
}

bool finish_aead(const aead_context& context) {
  std::uint8_t rest[EVP_MAX_BLOCK_LENGTH];
  int written = 0;
  return EVP_CipherFinal_ex(context.get(), rest, &written) == 1;
}

} // namespace

status fill_random(std::span<std::uint8_t> out) {
  if (RAND_priv_bytes(out.data(), static_cast<int>(out.size())) != 1)
    return openssl_failure("random bytes");
  return {};
}

result<key> hkdf_sha256(bytes_view material, bytes_view salt, std::string_view info) {
  static EVP_KDF* const kdf = EVP_KDF_fetch(nullptr, "HKDF", nullptr);
  const openssl_ptr<EVP_KDF_CTX, EVP_KDF_CTX_free> context{EVP_KDF_CTX_new(kdf)};
  char digest[] = "SHA256";
  std::vector<OSSL_PARAM> parameters{OSSL_PARAM_construct_utf8_string(OSSL_KDF_PARAM_DIGEST, digest, 0),
                                     octet_parameter(OSSL_KDF_PARAM_KEY, material)};
  if (!salt.empty())
    parameters.push_back(octet_parameter(OSSL_KDF_PARAM_SALT, salt));
  if (!info.empty())
    parameters.push_back(octet_parameter(OSSL_KDF_PARAM_INFO, as_bytes(info)));
  parameters.push_back(OSSL_PARAM_construct_end());
  key out;
  if (!context || EVP_KDF_derive(context.get(), out.writable().data(), out.writable().size(), parameters.data()) != 1)
    return openssl_failure("HKDF");
  return out;
}

result<key> hmac_sha256(const key& mac_key, bytes_view data) {
  key out;
  if (HMAC(EVP_sha256(), mac_key.reveal().data(), static_cast<int>(mac_key.reveal().size()), data.data(), data.size(),
           out.writable().data(), nullptr)
      == nullptr)
    return openssl_failure("HMAC");
  return out;
}

result<key> x25519_public(bytes_view scalar) {
  const auto own = private_curve_key(scalar);
  key out;
  auto size = out.writable().size();
  if (!own || EVP_PKEY_get_raw_public_key(own.get(), out.writable().data(), &size) != 1)
    return openssl_failure("X25519");
  return out;
}

result<key> x25519(bytes_view scalar, bytes_view point) {
  const auto own = private_curve_key(scalar);
  const curve_key peer{EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, nullptr, point.data(), point.size())};
  if (!own || !peer)
    return openssl_failure("X25519");
  const openssl_ptr<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context{EVP_PKEY_CTX_new(own.get(), nullptr)};
  if (!context || EVP_PKEY_derive_init(context.get()) != 1 || EVP_PKEY_derive_set_peer(context.get(), peer.get()) != 1)
    return openssl_failure("X25519");
  key out;
  auto size = out.writable().size();
  if (EVP_PKEY_derive(context.get(), out.writable().data(), &size) != 1) { // OpenSSL refuses a result of zeros.
    ERR_clear_error();
    return fail(errc::malformed, "Invalid age header: an X25519 share has low order.");
  }
  return out;
}

status aead_encrypt(const key& cipher_key, const aead_nonce& nonce, bytes_view plain, std::span<std::uint8_t> out) {
  const auto context = run_aead(cipher_key, nonce, true, plain, out.data());
  if (!context || !finish_aead(context)
      || EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_GET_TAG, aead_tag_size, out.data() + plain.size()) != 1)
    return openssl_failure("ChaCha20-Poly1305");
  return {};
}

result<bool> aead_decrypt(const key& cipher_key, const aead_nonce& nonce, bytes_view encrypted,
                          std::span<std::uint8_t> out) {
  const auto context = run_aead(cipher_key, nonce, false, encrypted.first(out.size()), out.data());
  auto* tag = const_cast<std::uint8_t*>(encrypted.data() + out.size());
  if (!context || EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_SET_TAG, aead_tag_size, tag) != 1) {
    wipe(out);
    return openssl_failure("ChaCha20-Poly1305");
  }
  if (finish_aead(context))
    return true;
  wipe(out);
  ERR_clear_error();
  return false;
}

} // namespace weir::age::primitives

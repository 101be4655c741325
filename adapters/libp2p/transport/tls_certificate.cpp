#include "adapters/libp2p/transport/tls_certificate.hpp"

#include "adapters/libp2p/core/buffer.hpp"

#include <array>
#include <openssl/x509v3.h>
#include <optional>

namespace weir::libp2p {

namespace {

constexpr std::string_view tls_signature_prefix = "libp2p-tls-handshake:";
constexpr std::uint8_t der_sequence = 0x30, der_octet_string = 0x04;

openssl_ptr<ASN1_OBJECT, ASN1_OBJECT_free> libp2p_extension_id() {
  return openssl_ptr<ASN1_OBJECT, ASN1_OBJECT_free>{OBJ_txt2obj("1.3.6.1.4.1.53594.1.1", 1)};
}

/// What the identity key signs: a prefix and the certificate's SubjectPublicKeyInfo.
bytes signed_tls_key(X509& certificate) {
  unsigned char* der = nullptr;
  int size = i2d_X509_PUBKEY(X509_get_X509_PUBKEY(&certificate), &der);
  auto out = concat(as_bytes(tls_signature_prefix), {der, static_cast<std::size_t>(size > 0 ? size : 0)});
  OPENSSL_free(der);
  return out;
}

/// `content` is shorter than 128 bytes, which holds for an Ed25519 key with its signature.
bytes der_element(std::uint8_t tag, bytes_view content) {
  return concat(bytes{tag, static_cast<std::uint8_t>(content.size())}, content);
}

/// Removes an element with this tag from the front of `in` and returns its content.
std::optional<bytes_view> take_der_element(bytes_view& in, std::uint8_t tag) {
  if (in.empty() || in[0] != tag)
    return std::nullopt;
  const auto* content = in.data();
  long size = 0;
  int number = 0, kind = 0;
  if ((ASN1_get_object(&content, &size, &number, &kind, static_cast<long>(in.size())) & ~V_ASN1_CONSTRUCTED) != 0)
    return std::nullopt;
  bytes_view out{content, static_cast<std::size_t>(size)};
  in = in.subspan(static_cast<std::size_t>(content - in.data()) + out.size());
  return out;
}

error invalid_certificate(const char* reason) {
  return fail(errc::unauthenticated, std::string{"The peer's TLS certificate "} + reason + ".");
}

} // namespace

result<certificate_ptr> make_certificate(const identity& self, EVP_PKEY& tls_key) {
  auto failed = fail(errc::internal, "OpenSSL could not create the libp2p TLS certificate.");
  std::array<std::uint8_t, 8> random{};
  WEIR_CHECK(random_bytes(random));
  std::uint64_t serial = 1;
  for (auto byte : std::span{random}.first(7))
    serial = serial << 8 | byte;
  auto name = to_hex(random);
  certificate_ptr certificate{X509_new()};
  auto* out = certificate.get();
  if (!out || !X509_set_version(out, X509_VERSION_3) || !ASN1_INTEGER_set_uint64(X509_get_serialNumber(out), serial)
      || !X509_time_adj_ex(X509_getm_notBefore(out), -365, 0, nullptr)
      || !X509_time_adj_ex(X509_getm_notAfter(out), 100 * 365, 0, nullptr)
      || !X509_NAME_add_entry_by_NID(X509_get_subject_name(out), NID_serialNumber, MBSTRING_ASC, as_bytes(name).data(),
                                     static_cast<int>(name.size()), -1, 0)
      || !X509_set_issuer_name(out, X509_get_subject_name(out)) || !X509_set_pubkey(out, &tls_key))
    return failed;

  auto proof = der_element(der_sequence, concat(der_element(der_octet_string, self.key().encoded()),
                                                der_element(der_octet_string, self.sign(signed_tls_key(*out)))));
  openssl_ptr<ASN1_OCTET_STRING, ASN1_OCTET_STRING_free> value{ASN1_OCTET_STRING_new()};
  if (!value || !ASN1_OCTET_STRING_set(value.get(), proof.data(), static_cast<int>(proof.size())))
    return failed;
  openssl_ptr<X509_EXTENSION, X509_EXTENSION_free> extension{
      X509_EXTENSION_create_by_OBJ(nullptr, libp2p_extension_id().get(), 0, value.get())};
  if (!extension || !X509_add_ext(out, extension.get(), -1) || !X509_sign(out, &tls_key, EVP_sha256()))
    return failed;
  return certificate;
}

result<peer_id> verify_certificate(X509& certificate) {
  if (X509_cmp_current_time(X509_get0_notBefore(&certificate)) >= 0
      || X509_cmp_current_time(X509_get0_notAfter(&certificate)) <= 0)
    return invalid_certificate("has expired or is not valid yet");

  auto wanted = libp2p_extension_id();
  bytes_view proof;
  for (int i = 0; wanted && i < X509_get_ext_count(&certificate); ++i) {
    auto* extension = X509_get_ext(&certificate, i);
    const auto* value = X509_EXTENSION_get_data(extension);
    if (OBJ_cmp(X509_EXTENSION_get_object(extension), wanted.get()) == 0)
      proof = {ASN1_STRING_get0_data(value), static_cast<std::size_t>(ASN1_STRING_length(value))};
    else if (X509_EXTENSION_get_critical(extension) && !X509_supported_extension(extension))
      return invalid_certificate("has an unknown critical extension");
  }
  auto fields = take_der_element(proof, der_sequence).value_or(bytes_view{});
  auto encoded_key = take_der_element(fields, der_octet_string);
  auto signature = take_der_element(fields, der_octet_string);
  if (!encoded_key || !signature)
    return invalid_certificate("has no valid libp2p extension");
  WEIR_TRY(auto key, public_key::decode(*encoded_key));
  WEIR_CHECK(key.verify(signed_tls_key(certificate), *signature));
  auto* tls_key = X509_get0_pubkey(&certificate);
  if (!tls_key || X509_verify(&certificate, tls_key) != 1)
    return invalid_certificate("is not self-signed");
  return key.id();
}

} // namespace weir::libp2p

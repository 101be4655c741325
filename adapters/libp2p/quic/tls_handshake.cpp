#include "adapters/libp2p/quic/tls_handshake.hpp"

#include "adapters/libp2p/transport/tls_certificate.hpp"

#include <openssl/err.h>

namespace weir::libp2p::quic {

namespace {

constexpr const char* quic_algorithms =
    "NORMAL:-VERS-ALL:+VERS-TLS1.3:-CIPHER-ALL:+AES-128-GCM:+CHACHA20-POLY1305:+AES-256-GCM:"
    "-GROUP-ALL:+GROUP-X25519:+GROUP-SECP256R1:%DISABLE_TLS13_COMPAT_MODE";
constexpr std::string_view quic_alpn = "libp2p";
constexpr std::size_t max_tls_handshake_size = 32 << 10;

/// An encoding that OpenSSL has allocated, in the form that GnuTLS reads.
struct der_buffer {
  template <class Object>
  der_buffer(int (*encode)(const Object*, unsigned char**), const Object* object) {
    const int size = encode(object, &datum.data);
    datum.size = size > 0 ? static_cast<unsigned>(size) : 0;
  }
  der_buffer(const der_buffer&) = delete;
  der_buffer& operator=(const der_buffer&) = delete;
  ~der_buffer() { OPENSSL_clear_free(datum.data, datum.size); }

  gnutls_datum_t datum{};
};

} // namespace

result<std::shared_ptr<tls_credentials>> tls_credentials::create(const identity& self) {
  auto failed = fail(errc::internal, "GnuTLS could not load the certificate for QUIC.");
  const pkey_ptr key{EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256")};
  if (!key)
    return failed;
  WEIR_TRY(const auto signed_key, make_certificate(self, *key));
  const der_buffer certificate{i2d_X509, signed_key.get()}, secret{i2d_PrivateKey, key.get()};
  auto out = std::make_shared<tls_credentials>();
  if (gnutls_certificate_allocate_credentials(&out->certificate) < 0
      || gnutls_certificate_set_x509_key_mem(out->certificate, &certificate.datum, &secret.datum, GNUTLS_X509_FMT_DER)
             < 0
      || gnutls_priority_init(&out->algorithms, quic_algorithms, nullptr) < 0)
    return failed;
  return out;
}

tls_credentials::~tls_credentials() {
  if (certificate)
    gnutls_certificate_free_credentials(certificate);
  if (algorithms)
    gnutls_priority_deinit(algorithms);
}

tls_handshake::~tls_handshake() {
  if (session_)
    gnutls_deinit(session_);
}

status tls_handshake::attach(ngtcp2_conn& quic, std::shared_ptr<tls_credentials> credentials, peer_id expected) {
  quic_ = &quic;
  credentials_ = std::move(credentials);
  expected_ = std::move(expected);
  const bool is_server = ngtcp2_conn_is_server(&quic) != 0;
  const unsigned role = is_server ? GNUTLS_SERVER : GNUTLS_CLIENT | GNUTLS_FORCE_CLIENT_CERT;
  const auto configure =
      is_server ? ngtcp2_crypto_gnutls_configure_server_session : ngtcp2_crypto_gnutls_configure_client_session;
  const gnutls_datum_t alpn{const_cast<std::uint8_t*>(as_bytes(quic_alpn).data()), quic_alpn.size()};
  if (gnutls_init(&session_, role | GNUTLS_NO_TICKETS | GNUTLS_NO_END_OF_EARLY_DATA) < 0 || configure(session_) != 0
      || gnutls_priority_set(session_, credentials_->algorithms) < 0
      || gnutls_credentials_set(session_, GNUTLS_CRD_CERTIFICATE, credentials_->certificate) < 0
      || gnutls_alpn_set_protocols(session_, &alpn, 1, GNUTLS_ALPN_MANDATORY) < 0)
    return fail(errc::internal, "GnuTLS could not create a session for QUIC.");
  if (is_server)
    gnutls_certificate_server_set_request(session_, GNUTLS_CERT_REQUIRE);
  gnutls_handshake_set_timeout(session_, 0); // the connection has its own
  gnutls_handshake_set_max_packet_length(session_, max_tls_handshake_size);
  reference_ = {[](ngtcp2_crypto_conn_ref* self) { return static_cast<tls_handshake*>(self->user_data)->quic_; }, this};
  gnutls_session_set_ptr(session_, &reference_);
  gnutls_session_set_verify_function(session_, [](gnutls_session_t session) {
    auto& self =
        *static_cast<tls_handshake*>(static_cast<ngtcp2_crypto_conn_ref*>(gnutls_session_get_ptr(session))->user_data);
    self.verdict_ = self.verify();
    ERR_clear_error();
    return self.verdict_ ? 0 : GNUTLS_E_CERTIFICATE_ERROR;
  });
  ngtcp2_conn_set_tls_native_handle(&quic, session_);
  return {};
}

status tls_handshake::verify() {
  unsigned count = 0;
  const auto* chain = gnutls_certificate_get_peers(session_, &count);
  if (!chain || count != 1)
    return fail(errc::unauthenticated, "The peer must send exactly one TLS certificate.");
  const unsigned char* der = chain->data;
  const certificate_ptr certificate{d2i_X509(nullptr, &der, chain->size)};
  if (!certificate)
    return fail(errc::unauthenticated, "The peer's TLS certificate cannot be read.");
  WEIR_TRY(auto actual, verify_certificate(*certificate));
  if (!expected_.empty() && actual != expected_)
    return fail(errc::unauthenticated, "The address belongs to another peer than " + expected_.text() + ".",
                actual.text());
  verified_ = std::move(actual);
  return {};
}

result<peer_id> tls_handshake::peer() const {
  if (verified_.empty())
    return fail(errc::unauthenticated, "The peer sent no TLS certificate.");
  gnutls_datum_t selected{};
  if (gnutls_alpn_get_selected_protocol(session_, &selected) < 0
      || as_text({selected.data, selected.size}) != quic_alpn)
    return fail(errc::protocol, "The peer does not speak libp2p over QUIC.");
  return verified_;
}

} // namespace weir::libp2p::quic

#include "adapters/libp2p/transport/tls.hpp"

#include "adapters/libp2p/core/buffer.hpp"
#include "adapters/libp2p/transport/tls_certificate.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <openssl/err.h>
#include <openssl/ssl.h>

namespace weir::libp2p {

namespace {

/// "libp2p" means that the multiplexer is negotiated after the handshake.
constexpr std::string_view alpn_list = "\014/yamux/1.0.0\006libp2p";
constexpr long max_certificate_size = 16 << 10;

class tls_channel final : public secure_channel {
public:
  tls_channel(SSL_CTX* context, bool client, const peer_id& expected)
      : secure_channel{expected}, ssl_{SSL_new(context)}, client_{client} {}

  status start(bytes& wire) override {
    auto* bio = ssl_ ? BIO_new(bio_method()) : nullptr;
    if (!bio)
      return fail(errc::internal, "OpenSSL could not create a TLS connection.");
    BIO_set_data(bio, this);
    BIO_set_init(bio, 1);
    SSL_set_bio(ssl_.get(), bio, bio);
    SSL_set_app_data(ssl_.get(), this);
    if (client_)
      SSL_set_connect_state(ssl_.get());
    else
      SSL_set_accept_state(ssl_.get());
    return receive({}, wire, {});
  }

  status receive(bytes_view in, bytes& wire, const plaintext_sink& sink) override {
    input_ = in;
    output_ = &wire;
    ERR_clear_error();
    if (!established_) {
      if (int code = SSL_do_handshake(ssl_.get()); code != 1)
        return outcome(code);
      if (!verified_)
        return fail(errc::unauthenticated, "The peer sent no TLS certificate.");
      const unsigned char* name = nullptr;
      unsigned size = 0;
      SSL_get0_alpn_selected(ssl_.get(), &name, &size);
      muxer_selected_ = as_text({name, size}) == yamux_protocol;
      established_ = true;
    }
    std::array<std::uint8_t, 16 << 10> record;
    for (;;) {
      auto room = plaintext_room_ ? plaintext_room_(record.size()) : std::span<std::uint8_t>{};
      if (room.empty())
        room = record;
      int size = SSL_read(ssl_.get(), room.data(), static_cast<int>(room.size()));
      if (size <= 0)
        return outcome(size);
      WEIR_CHECK(sink(room.first(static_cast<std::size_t>(size))));
    }
  }

  status send(bytes_view plaintext, bytes& wire) override {
    auto* before = std::exchange(output_, &wire); // `receive` may be further up the stack
    std::size_t written = 0;
    int code = plaintext.empty() ? 1 : SSL_write_ex(ssl_.get(), plaintext.data(), plaintext.size(), &written);
    output_ = before;
    return code == 1 ? status{} : failure();
  }

  /// Replaces OpenSSL's verification of the certificate chain.
  static int verify_chain(X509_STORE_CTX* store, void*) {
    auto* ssl = static_cast<SSL*>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
    auto& self = *static_cast<tls_channel*>(SSL_get_app_data(ssl));
    self.verdict_ = [&]() -> status {
      if (sk_X509_num(X509_STORE_CTX_get0_untrusted(store)) != 1)
        return fail(errc::unauthenticated, "The peer must send exactly one TLS certificate.");
      WEIR_TRY(auto peer, verify_certificate(*X509_STORE_CTX_get0_cert(store)));
      return self.authenticate(peer);
    }();
    self.verified_ = self.verdict_.ok();
    if (!self.verified_)
      X509_STORE_CTX_set_error(store, X509_V_ERR_CERT_REJECTED);
    return self.verified_ ? 1 : 0;
  }

private:
  /// A BIO that reads from `input_` and appends to `output_`, which saves the copies of memory BIOs.
  static const BIO_METHOD* bio_method() {
    static const BIO_METHOD* const method = [] {
      auto* created = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "libp2p");
      BIO_meth_set_read(created, [](BIO* bio, char* out, int capacity) {
        auto& input = static_cast<tls_channel*>(BIO_get_data(bio))->input_;
        BIO_clear_retry_flags(bio);
        if (input.empty()) {
          BIO_set_retry_read(bio);
          return -1;
        }
        auto size = std::min(input.size(), static_cast<std::size_t>(capacity));
        std::memcpy(out, input.data(), size);
        input = input.subspan(size);
        return static_cast<int>(size);
      });
      BIO_meth_set_write(created, [](BIO* bio, const char* data, int size) {
        append(*static_cast<tls_channel*>(BIO_get_data(bio))->output_,
               as_bytes({data, static_cast<std::size_t>(size)}));
        return size;
      });
      BIO_meth_set_ctrl(created, [](BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1L : 0L; });
      return created;
    }();
    return method;
  }

  status outcome(int code) {
    auto reason = SSL_get_error(ssl_.get(), code);
    if (reason == SSL_ERROR_ZERO_RETURN)
      return fail(errc::unreachable, "The peer closed the connection.");
    return reason == SSL_ERROR_WANT_READ ? status{} : failure();
  }

  error failure() {
    const char* reason = ERR_reason_error_string(ERR_peek_last_error());
    ERR_clear_error();
    return verdict_ ? fail(errc::protocol, "The TLS connection to the peer failed.", reason ? reason : "")
                    : verdict_.error();
  }

  openssl_ptr<SSL, SSL_free> ssl_;
  bool client_;
  bool verified_ = false;
  status verdict_;
  bytes_view input_;
  bytes* output_ = nullptr;
};

int select_alpn(SSL*, const unsigned char** out, unsigned char* out_size, const unsigned char* offered,
                unsigned offered_size, void*) {
  unsigned char* chosen = nullptr;
  if (SSL_select_next_proto(&chosen, out_size, as_bytes(alpn_list).data(), alpn_list.size(), offered, offered_size)
      != OPENSSL_NPN_NEGOTIATED)
    return SSL_TLSEXT_ERR_NOACK;
  *out = chosen;
  return SSL_TLSEXT_ERR_OK;
}

} // namespace

result<tls_context> tls_context::create(const identity& self) {
  auto failed = fail(errc::internal, "OpenSSL could not create the libp2p TLS context.");
  pkey_ptr key{EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256")};
  tls_context out;
  out.context_ = {SSL_CTX_new(TLS_method()), SSL_CTX_free};
  auto* context = out.context_.get();
  if (!key || !context)
    return failed;
  WEIR_TRY(auto certificate, make_certificate(self, *key));
  if (!SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) || !SSL_CTX_use_certificate(context, certificate.get())
      || !SSL_CTX_use_PrivateKey(context, key.get()) || !SSL_CTX_set_num_tickets(context, 0)
      || !SSL_CTX_set_ciphersuites(context,
                                   "TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256:TLS_AES_256_GCM_SHA384")
      || SSL_CTX_set_alpn_protos(context, as_bytes(alpn_list).data(), alpn_list.size()) != 0)
    return failed;
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_max_cert_list(context, max_certificate_size);
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  SSL_CTX_set_cert_verify_callback(context, tls_channel::verify_chain, nullptr);
  SSL_CTX_set_alpn_select_cb(context, select_alpn, nullptr);
  return out;
}

std::unique_ptr<secure_channel> tls_context::make_channel(bool client, const peer_id& expected) const {
  return std::make_unique<tls_channel>(context_.get(), client, expected);
}

} // namespace weir::libp2p

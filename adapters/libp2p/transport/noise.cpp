#include "adapters/libp2p/transport/noise.hpp"

#include "adapters/libp2p/core/buffer.hpp"
#include "adapters/libp2p/core/openssl.hpp"
#include "adapters/libp2p/core/protobuf.hpp"
#include "storage/hash/digest.hpp"

#include <algorithm>
#include <openssl/err.h>
#include <openssl/hmac.h>

namespace weir::libp2p {

namespace {

constexpr std::string_view noise_suite = "Noise_XX_25519_ChaChaPoly_SHA256"; // exactly 32 bytes, so it is not hashed
constexpr std::string_view noise_signature_prefix = "noise-libp2p-static-key:";
constexpr std::size_t dh_size = 32, tag_size = 16, max_noise_plaintext = 65535 - tag_size;

error noise_failure() {
  ERR_clear_error();
  return fail(errc::protocol, "A Noise message from the peer is invalid or failed authentication.");
}

/// The specification's CipherState: ChaCha20-Poly1305 with a counter as the nonce.
class noise_cipher {
public:
  status set_key(const sha256_digest& key) {
    context_.reset(EVP_CIPHER_CTX_new());
    counter_ = 0;
    if (!context_ || EVP_CipherInit_ex(context_.get(), EVP_chacha20_poly1305(), nullptr, key.data(), nullptr, 1) != 1)
      return noise_failure();
    return {};
  }

  /// Appends the ciphertext and its tag to `out`.
  status encrypt(bytes_view associated, bytes_view plaintext, bytes& out) {
    auto at = out.size();
    out.resize(at + plaintext.size() + tag_size);
    auto* tag = out.data() + at + plaintext.size();
    int size = 0;
    if (!transform(true, associated, plaintext, out.data() + at) || EVP_CipherFinal_ex(context_.get(), tag, &size) != 1
        || EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_AEAD_GET_TAG, tag_size, tag) != 1)
      return noise_failure();
    return {};
  }

  /// Replaces `out` with the plaintext.
  status decrypt(bytes_view associated, bytes_view sealed, bytes& out) {
    if (sealed.size() < tag_size)
      return noise_failure();
    std::array<std::uint8_t, tag_size> tag{};
    std::ranges::copy(sealed.last(tag_size), tag.begin());
    out.resize(sealed.size() - tag_size);
    int size = 0;
    if (!transform(false, associated, sealed.first(out.size()), out.data())
        || EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_AEAD_SET_TAG, tag_size, tag.data()) != 1
        || EVP_CipherFinal_ex(context_.get(), tag.data(), &size) != 1)
      return noise_failure();
    return {};
  }

private:
  bool transform(bool encrypting, bytes_view associated, bytes_view in, std::uint8_t* out) {
    std::array<std::uint8_t, 12> nonce{};
    for (std::size_t i = 0; i < 8; ++i)
      nonce[4 + i] = static_cast<std::uint8_t>(counter_ >> (8 * i));
    ++counter_;
    auto update = [this](std::uint8_t* to, bytes_view from) {
      int size = 0;
      return from.empty()
             || EVP_CipherUpdate(context_.get(), to, &size, from.data(), static_cast<int>(from.size())) == 1;
    };
    return context_ && EVP_CipherInit_ex(context_.get(), nullptr, nullptr, nullptr, nonce.data(), encrypting) == 1
           && update(nullptr, associated) && update(out, in);
  }

  openssl_ptr<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free> context_;
  std::uint64_t counter_ = 0;
};

struct dh_key {
  pkey_ptr secret;
  std::array<std::uint8_t, dh_size> public_bytes{};

  status generate() {
    secret.reset(EVP_PKEY_Q_keygen(nullptr, nullptr, "X25519"));
    auto size = public_bytes.size();
    if (!secret || EVP_PKEY_get_raw_public_key(secret.get(), public_bytes.data(), &size) != 1)
      return fail(errc::internal, "OpenSSL could not create an X25519 key.");
    return {};
  }
};

/// The specification's SymmetricState.
class noise_transcript {
public:
  noise_transcript() {
    std::ranges::copy(as_bytes(noise_suite), hash_.begin());
    chaining_key_ = hash_;
    mix_hash({}); // the empty prologue
  }
  ~noise_transcript() { OPENSSL_cleanse(chaining_key_.data(), chaining_key_.size()); }

  void mix_hash(bytes_view data) { hash_ = sha2_256(concat(hash_, data)); }

  status mix_dh(const dh_key& own, bytes_view remote) {
    pkey_ptr other{EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, nullptr, remote.data(), remote.size())};
    openssl_ptr<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context{EVP_PKEY_CTX_new(own.secret.get(), nullptr)};
    sha256_digest shared{}, key{};
    auto size = shared.size();
    if (!other || !context || EVP_PKEY_derive_init(context.get()) != 1
        || EVP_PKEY_derive_set_peer(context.get(), other.get()) != 1
        || EVP_PKEY_derive(context.get(), shared.data(), &size) != 1)
      return noise_failure();
    WEIR_CHECK(derive(shared, chaining_key_, key));
    return cipher_.set_key(key);
  }

  status encrypt(bytes_view plaintext, bytes& out) {
    auto at = out.size();
    WEIR_CHECK(cipher_.encrypt(hash_, plaintext, out));
    mix_hash(bytes_view{out}.subspan(at));
    return {};
  }

  status decrypt(bytes_view sealed, bytes& out) {
    WEIR_CHECK(cipher_.decrypt(hash_, sealed, out));
    mix_hash(sealed);
    return {};
  }

  status split(noise_cipher& from_initiator, noise_cipher& from_responder) {
    sha256_digest first{}, second{};
    WEIR_CHECK(derive({}, first, second));
    WEIR_CHECK(from_initiator.set_key(first));
    return from_responder.set_key(second);
  }

private:
  /// HKDF with two outputs.
  status derive(bytes_view material, sha256_digest& first, sha256_digest& second) const {
    auto hmac = [](const sha256_digest& key, bytes_view data, sha256_digest& out) {
      return HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), data.data(), data.size(), out.data(),
                  nullptr);
    };
    sha256_digest key{};
    if (!hmac(chaining_key_, material, key) || !hmac(key, bytes{1}, first)
        || !hmac(key, concat(first, bytes{2}), second))
      return noise_failure();
    return {};
  }

  sha256_digest hash_{}, chaining_key_{};
  noise_cipher cipher_;
};

class noise_channel final : public secure_channel {
public:
  noise_channel(identity self, bool initiator, const peer_id& expected)
      : secure_channel{expected}, self_{std::move(self)}, initiator_{initiator} {}

  status start(bytes& wire) override {
    WEIR_CHECK(ephemeral_.generate());
    WEIR_CHECK(static_.generate());
    if (initiator_) { // -> e
      transcript_.mix_hash(ephemeral_.public_bytes);
      transcript_.mix_hash({});
      put_length(wire, dh_size);
      append(wire, ephemeral_.public_bytes);
    }
    return {};
  }

  status receive(bytes_view in, bytes& wire, const plaintext_sink& sink) override {
    auto frame_size = [](bytes_view frame) { return 2 + (std::size_t{frame[0]} << 8 | frame[1]); };
    while (!in.empty()) {
      bytes_view frame;
      if (partial_.empty() && in.size() >= 2 && in.size() >= frame_size(in)) {
        frame = in.first(frame_size(in));
        in = in.subspan(frame.size());
      } else if (fill_to(partial_, 2, in) && fill_to(partial_, frame_size(partial_), in)) {
        frame = partial_;
      } else {
        break;
      }
      if (established_) {
        WEIR_CHECK(receiving_.decrypt({}, frame.subspan(2), plaintext_));
        WEIR_CHECK(sink(plaintext_));
      } else {
        WEIR_CHECK(handshake(frame.subspan(2), wire));
      }
      partial_.clear();
    }
    return {};
  }

  status send(bytes_view plaintext, bytes& wire) override {
    while (!plaintext.empty()) {
      auto part = plaintext.first(std::min(plaintext.size(), max_noise_plaintext));
      put_length(wire, part.size() + tag_size);
      WEIR_CHECK(sending_.encrypt({}, part, wire));
      plaintext = plaintext.subspan(part.size());
    }
    return {};
  }

private:
  static void put_length(bytes& wire, std::size_t size) {
    wire.push_back(static_cast<std::uint8_t>(size >> 8));
    wire.push_back(static_cast<std::uint8_t>(size));
  }

  status handshake(bytes_view message, bytes& wire) {
    if (!remote_ephemeral_.empty()) { // the responder reads -> s, se
      WEIR_CHECK(read_identity(message));
      return finish();
    }
    if (!fill_to(remote_ephemeral_, dh_size, message))
      return noise_failure();
    transcript_.mix_hash(remote_ephemeral_);
    if (initiator_) { // reads <- e, ee, s, es and writes -> s, se
      WEIR_CHECK(transcript_.mix_dh(ephemeral_, remote_ephemeral_));
      WEIR_CHECK(read_identity(message));
      WEIR_CHECK(write_identity({}, wire));
      return finish();
    }
    transcript_.mix_hash(message); // the responder reads -> e and writes <- e, ee, s, es
    transcript_.mix_hash(ephemeral_.public_bytes);
    WEIR_CHECK(transcript_.mix_dh(ephemeral_, remote_ephemeral_));
    return write_identity(to_bytes(ephemeral_.public_bytes), wire);
  }

  /// Completes `message` with the static key and the signed payload, and sends it.
  status write_identity(bytes message, bytes& wire) {
    bytes payload, extensions;
    pb::put_bytes(payload, 1, self_.key().encoded());
    pb::put_bytes(payload, 2, self_.sign(concat(as_bytes(noise_signature_prefix), static_.public_bytes)));
    pb::put_bytes(extensions, 2, as_bytes(yamux_protocol));
    pb::put_bytes(payload, 4, extensions);
    WEIR_CHECK(transcript_.encrypt(static_.public_bytes, message));
    WEIR_CHECK(transcript_.mix_dh(static_, remote_ephemeral_));
    WEIR_CHECK(transcript_.encrypt(payload, message));
    put_length(wire, message.size());
    append(wire, message);
    return {};
  }

  status read_identity(bytes_view message) {
    if (message.size() < dh_size + tag_size)
      return noise_failure();
    bytes remote_static, payload;
    WEIR_CHECK(transcript_.decrypt(message.first(dh_size + tag_size), remote_static));
    WEIR_CHECK(transcript_.mix_dh(ephemeral_, remote_static));
    WEIR_CHECK(transcript_.decrypt(message.subspan(dh_size + tag_size), payload));
    WEIR_TRY(auto proof, verify_noise_payload(payload, remote_static));
    muxer_selected_ = proof.offers_yamux;
    return authenticate(proof.peer);
  }

  status finish() {
    WEIR_CHECK(initiator_ ? transcript_.split(sending_, receiving_) : transcript_.split(receiving_, sending_));
    ephemeral_.secret.reset();
    static_.secret.reset();
    established_ = true;
    return {};
  }

  identity self_;
  bool initiator_;
  dh_key ephemeral_, static_;
  bytes remote_ephemeral_, partial_, plaintext_;
  noise_transcript transcript_;
  noise_cipher sending_, receiving_;
};

} // namespace

result<noise_proof> verify_noise_payload(bytes_view payload, bytes_view static_key) {
  noise_proof proof;
  bytes_view encoded_key, signature;
  WEIR_CHECK(pb::read(payload, [&](const pb::field& field) {
    if (field.number == 1)
      encoded_key = field.data;
    if (field.number == 2)
      signature = field.data;
    if (field.number != 4)
      return status{};
    return pb::read(field.data, [&](const pb::field& extension) {
      proof.offers_yamux = proof.offers_yamux || (extension.number == 2 && as_text(extension.data) == yamux_protocol);
      return status{};
    });
  }));
  WEIR_TRY(auto key, public_key::decode(encoded_key));
  WEIR_CHECK(key.verify(concat(as_bytes(noise_signature_prefix), static_key), signature));
  proof.peer = key.id();
  return proof;
}

std::unique_ptr<secure_channel> make_noise_channel(const identity& self, bool initiator, const peer_id& expected) {
  return std::make_unique<noise_channel>(self, initiator, expected);
}

} // namespace weir::libp2p

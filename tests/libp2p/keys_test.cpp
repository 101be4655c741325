#include "adapters/libp2p/core/openssl.hpp"
#include "adapters/libp2p/core/protobuf.hpp"
#include "storage/support/file.hpp"
#include "tests/libp2p/support.hpp"
#include "tests/support/temp_dir.hpp"

#include <openssl/core_names.h>
#include <openssl/x509.h>

namespace weir::libp2p::test {
namespace {

bytes encode_foreign_key(key_type type, EVP_PKEY* key) {
  if (type == key_type::secp256k1)
    EVP_PKEY_set_utf8_string_param(key, OSSL_PKEY_PARAM_EC_POINT_CONVERSION_FORMAT, "compressed");
  bytes der(static_cast<std::size_t>(i2d_PUBKEY(key, nullptr))), encoded;
  auto* end = der.data();
  i2d_PUBKEY(key, &end);
  pb::put_uint(encoded, 1, static_cast<std::uint64_t>(type));
  pb::put_bytes(encoded, 2, type == key_type::secp256k1 ? bytes_view{der}.last(33) : bytes_view{der});
  return encoded;
}

TEST(libp2p_keys, peer_ids_match_the_specification) {
  for (auto [key, id] : {std::pair{"080112201ed1e8fae2c4a144b8be8fd4b47bf3d3b34b871c3cacf6010f0e42d474fce27e",
                                   "12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq"},
                         {"08021221037777e994e452c21604f91de093ce415f5432f701dd8cd1a7a6fea0e630bfca99",
                          "16Uiu2HAmLhLvBoYaoZfaMUKuibM6ac163GwKY74c5kiSLg5KvLpY"}}) {
    auto peer = must(public_key::decode(from_hex(key).value())).id();
    EXPECT_EQ(peer.text(), id);
    EXPECT_EQ(must(peer_id::parse(id)), peer);
    EXPECT_EQ(must(peer_id::parse(peer.ipns_name())), peer);
    EXPECT_EQ(to_hex(peer.inline_key()), key);
  }
  EXPECT_EQ(code_of(peer_id::parse("12D3KooW")), errc::malformed);
  EXPECT_EQ(code_of(peer_id::from_bytes(bytes{0x12, 1, 0})), errc::malformed);
}

TEST(libp2p_keys, all_four_key_types_verify_signatures) {
  auto message = as_bytes("message");
  auto own = identity_of(1);
  EXPECT_TRUE(own.key().verify(message, own.sign(message)));
  EXPECT_EQ(code_of(own.key().verify(message, identity_of(2).sign(message))), errc::signature);

  for (auto type : {key_type::rsa, key_type::secp256k1, key_type::ecdsa}) {
    pkey_ptr secret{type == key_type::rsa
                        ? EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", std::size_t{2048})
                        : EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", type == key_type::ecdsa ? "P-256" : "secp256k1")};
    openssl_ptr<EVP_MD_CTX, EVP_MD_CTX_free> context{EVP_MD_CTX_new()};
    bytes signature(256);
    auto size = signature.size();
    ASSERT_EQ(EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, secret.get()), 1);
    ASSERT_EQ(EVP_DigestSign(context.get(), signature.data(), &size, message.data(), message.size()), 1);
    signature.resize(size);
    auto key = must(public_key::decode(encode_foreign_key(type, secret.get())));
    EXPECT_EQ(key.type(), type);
    EXPECT_TRUE(key.verify(message, signature));
    EXPECT_EQ(code_of(key.verify(as_bytes("another"), signature)), errc::signature);
  }
}

TEST(libp2p_keys, weak_and_mislabelled_keys_are_refused) {
  pkey_ptr weak{EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", std::size_t{1024})};
  EXPECT_EQ(code_of(public_key::decode(encode_foreign_key(key_type::rsa, weak.get()))), errc::malformed);
  EXPECT_EQ(code_of(public_key::decode(encode_foreign_key(key_type::ecdsa, weak.get()))), errc::malformed);
  EXPECT_EQ(code_of(public_key::decode({})), errc::malformed);
}

TEST(libp2p_keys, the_identity_file_is_private_and_survives_a_restart) {
  weir::test::temp_dir folder;
  auto file = folder / "identity";
  auto created = must(identity::load_or_create(file));
  EXPECT_EQ(must(identity::load_or_create(file)).id(), created.id());
  using std::filesystem::perms;
  EXPECT_EQ(std::filesystem::status(file).permissions(), perms::owner_read | perms::owner_write);

  auto damaged = must(read_small_file(file));
  damaged[10] = static_cast<char>(damaged[10] ^ 1);
  must(write_file_durably(file, as_bytes(damaged)));
  EXPECT_EQ(code_of(identity::load_or_create(file)), errc::corrupt);
  EXPECT_EQ(must(read_small_file(file)), damaged);
}

} // namespace
} // namespace weir::libp2p::test

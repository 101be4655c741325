// The vectors were made with viem, for the secret 1 on Calibration.
#include "storage/ethereum/abi.hpp"
#include "storage/ethereum/text.hpp"
#include "storage/ethereum/transaction.hpp"
#include "storage/ethereum/typed_data.hpp"
#include "storage/ethereum/warm_permissions.hpp"

#include <gtest/gtest.h>

namespace weir::ethereum {

namespace {

constexpr std::uint64_t calibration_id = 314159;
constexpr std::string_view vector_transaction =
    "0x02f8718304cb2f80830186a083030d408402faf0809409a0fdc2723fad1a7b8e3e00ee5df73841df55a0808401020304c001"
    "a006488bc4b86748a62285cfcec9186e3b372c2bd77d3f773af60918678bb3a1e7"
    "a03ba87d10eb712fb3223ad3bfd472374edd198283b4ccb2578006e345a3fa1f82";

filecoin::secret_key key_of(std::uint64_t secret) {
  return *filecoin::secret_key::from_bytes(uint256::of(secret).data);
}

transaction vector_body() {
  return {calibration_id,
          0,
          uint256::of(100'000),
          uint256::of(200'000),
          50'000'000,
          *parse_address("0x09a0fDc2723fAd1A7b8e3e00eE5DF73841df55a0"),
          {},
          {1, 2, 3, 4}};
}

} // namespace

TEST(ethereum_account, derives_the_first_account_of_other_wallets) {
  const auto key = account_key("test test test test test test test test test test test junk");
  ASSERT_TRUE(key);
  EXPECT_EQ(address_text(address_of(*key)), "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266");
  EXPECT_EQ(account_key("test test").error().code, errc::malformed);
}

TEST(ethereum_account, refuses_a_high_s_and_an_unknown_v) {
  const auto digest = uint256::of(7);
  auto signature = sign_digest(key_of(1), digest);
  EXPECT_EQ(address_text(*recover_signer(digest, signature)), "0x7E5F4552091A69125d5DfCb7b8C2659029395Bdf");
  const auto order = parse_quantity("0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141")->amount();
  signature.s = *uint256::from_amount(order - signature.s.amount());
  signature.parity ^= 1U;
  EXPECT_FALSE(recover_signer(digest, signature));
  auto encoded = signature.to_bytes();
  encoded.back() = 29;
  EXPECT_FALSE(ecdsa_signature::from_bytes(encoded));
}

TEST(ethereum_permissions, match_the_vectors) {
  warm::contracts at;
  at.chain_id = calibration_id;
  at.service = *parse_address("0x02925630df557F957f70E112bA06e50965417CA0");
  const auto domain = service_domain(at.chain_id, at.service);
  const auto payee = address_of(key_of(2));
  const auto piece = *cid::parse("bafkzcibccaczkwakmxi5yn4p4xwck5asr7qyawoizfdhjtakqqrg2tivrdlb2ny");
  const auto one = uint256::of(1), two = uint256::of(2);
  const warm::metadata metadata{{"source", "weir"}};
  EXPECT_EQ(to_hex(domain.data), "ae8c41ec8a1852c53ff327c433971a16401875c88798f52af830d5b452dea3a4");
  EXPECT_EQ(to_hex(create_data_set_digest(domain, one, payee, metadata).data),
            "280bfdc1917bfa8ac0084bf6d6509bee39b9c0b0a646f3c790662abc7a6f76c6");
  const auto addition_digest =
      add_pieces_digest(domain, one, two, {to_bytes(piece.data())}, std::vector<warm::metadata>(1));
  EXPECT_EQ(to_hex(addition_digest.data), "b64b44345c9ed4ad163e2b6c5d32bfd6a219ce8b8f7eacb452ad64150468fcd7");

  const auto both = permit_creation_and_addition(key_of(1), at, one, payee, metadata, two, {piece});
  const auto creation = abi_reader{both}.blob(0), addition = abi_reader{both}.blob(1);
  EXPECT_EQ(to_hex(abi_reader{creation}.blob(4)), "3d33b1c98cf7b16ce5e07b697228d5bab99dc698ab45ae6aa7f6d9d1c95890b1"
                                                  "768977c73f97cdea50d1fe69d026d7d332407f8d3cada1e3b5568de8af359b231b");
  EXPECT_EQ(abi_reader{addition}.array(1).size(), 1U);
  EXPECT_EQ(abi_reader{addition}.blob(3), sign_digest(key_of(1), addition_digest).to_bytes());
}

TEST(ethereum_transaction, matches_the_vector_and_decodes_it) {
  const auto sent = sign_transaction(key_of(1), vector_body());
  EXPECT_EQ(data_text(encode_transaction(sent)), vector_transaction);
  auto raw = *parse_data(vector_transaction);
  EXPECT_EQ(*decode_transaction(raw), sent);
  for (std::size_t size = 0; size < raw.size(); ++size)
    EXPECT_FALSE(decode_transaction(bytes_view{raw}.first(size))) << size;
  raw.push_back(0);
  EXPECT_EQ(decode_transaction(raw).error().code, errc::malformed);
  raw[0] = 1;
  EXPECT_EQ(decode_transaction(raw).error().code, errc::unsupported);
}

TEST(ethereum_transaction, travels_as_a_filecoin_message) {
  const auto sent = sign_transaction(key_of(1), vector_body());
  const auto message = *message_of(sent);
  EXPECT_EQ(to_hex(message.msg.params), "4401020304");
  EXPECT_EQ(message.sig.kind, filecoin::signature::type::delegated);
  EXPECT_EQ(message.sig.data.back(), 1);
  EXPECT_EQ(*sign_message(key_of(1), message.msg, calibration_id), message);
  EXPECT_EQ(*verify_message(message, calibration_id), sent);

  EXPECT_FALSE(verify_message(message, 314));
  EXPECT_FALSE(sign_message(key_of(2), message.msg, calibration_id));
  const auto fails_after = [&message](auto change) {
    auto changed = message;
    change(changed);
    return !verify_message(changed, calibration_id);
  };
  EXPECT_TRUE(fails_after([](auto& m) { ++m.msg.nonce; }));
  EXPECT_TRUE(fails_after([](auto& m) { m.msg.method = 0; }));
  EXPECT_TRUE(fails_after([](auto& m) { m.msg.params = {0x40}; }));
  EXPECT_TRUE(fails_after([](auto& m) { m.sig.data.back() = 28; }));
  EXPECT_TRUE(fails_after([](auto& m) { m.sig.kind = filecoin::signature::type::secp256k1; }));
}

} // namespace weir::ethereum

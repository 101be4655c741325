// What chain nodes say of a message that they are to take: Lotus, chain/messagepool/messagepool.go; Forest,
// src/message_pool/errors.rs.
#include "actors/filecoin/wallet/outbox.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

message_fate said(const char* words) {
  return fate_in(fail(errc::chain_error, std::string{"the chain node says: "} + words));
}

TEST(message_fate, is_read_from_the_words_of_lotus_and_forest) {
  using enum message_fate;
  EXPECT_EQ(said("minimum expected nonce is 5, got 4: message nonce too low"), used);
  EXPECT_EQ(said("Message sequence too low"), used);
  EXPECT_EQ(said("message from f1… with nonce 4 already in mpool: message with nonce already exists"), pooled);
  EXPECT_EQ(said("Message with sequence already in mempool"), pooled);
  EXPECT_EQ(
      said("message from f1… with nonce 4 already in mpool, increase GasPremium to 2 from 1 to trigger replace by "
           "fee: replace by fee has too low GasPremium"),
      taken);
  EXPECT_EQ(said("gas price is lower than min gas price"), taken);
  EXPECT_EQ(said("not enough funds to execute transaction"), refused);
  EXPECT_EQ(fate_in(fail(errc::outcome_unknown, "Message sequence too low")), unheard);
}

} // namespace
} // namespace weir

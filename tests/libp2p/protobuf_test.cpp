#include "adapters/libp2p/core/protobuf.hpp"

#include "storage/ipld/protobuf.hpp"

#include <gtest/gtest.h>

namespace weir::libp2p {

TEST(protobuf_wire, a_peer_may_pad_a_varint_and_a_block_may_not) {
  const bytes padded{0x88, 0x00, 0x85, 0x80, 0x00};
  pb::field seen;
  EXPECT_TRUE(pb::read(padded, [&seen](const pb::field& f) {
    seen = f;
    return status{};
  }));
  EXPECT_EQ(seen.number, 1U);
  EXPECT_EQ(seen.value, 5U);
  EXPECT_FALSE(protobuf::reader{padded}.next());
}

TEST(protobuf_wire, truncated_fields_groups_and_endless_varints_are_refused) {
  for (const auto& bad :
       {bytes{0x08}, bytes{0x0a, 0x02, 0x01}, bytes{0x09, 0x01}, bytes{0x0b, 0x0c}, bytes{0x00, 0x00}, bytes(11, 0x88)})
    EXPECT_FALSE(pb::read(bad, [](const pb::field&) { return status{}; }));
}

TEST(protobuf_wire, a_block_may_not_overflow_a_tag_a_length_or_a_value) {
  for (const auto& bad : {bytes{0x88, 0x80, 0x80, 0x80, 0x10, 0x01}, bytes{0x0a, 0x80, 0x80, 0x80, 0x80, 0x10},
                          bytes{0x08, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x03}})
    EXPECT_FALSE(protobuf::reader{bad}.next());
}

} // namespace weir::libp2p

// What a block store remembers of blocks in tables of fixed size: a table that
// is nearly empty forgets next to nothing.
#include "storage/blocks/place_cache.hpp"
#include "storage/blocks/verified_set.hpp"
#include "storage/hash/digest.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

cid block_number(std::uint32_t i) {
  return cid::v1(codec::raw, hash_code::sha2_256, sha2_256({reinterpret_cast<const std::uint8_t*>(&i), sizeof i}));
}

TEST(remembered, checked_blocks) {
  constexpr std::uint32_t blocks = 1 << 14;
  verified_set all{4 * blocks};
  for (std::uint32_t i = 0; i < blocks; ++i)
    all.insert(block_number(i), i);
  std::uint32_t known = 0;
  for (std::uint32_t i = 0; i < blocks; ++i)
    known += all.contains(block_number(i), i) ? 1 : 0;
  EXPECT_GT(known, blocks * 99 / 100);
  EXPECT_FALSE(all.contains(block_number(1), 2)) << "another copy";
  EXPECT_FALSE(all.contains(block_number(blocks), blocks));
  all.insert(block_number(1), 1); // again
  all.erase(block_number(1).multihash(), 1);
  EXPECT_FALSE(all.contains(block_number(1), 1));
}

TEST(remembered, few_checked_blocks) {
  verified_set one{1};
  for (std::uint32_t i = 0; i < 100; ++i) {
    one.insert(block_number(i));
    EXPECT_TRUE(one.contains(block_number(i))) << "the last one is always there";
  }
}

TEST(remembered, a_check_expires) {
  std::chrono::steady_clock::time_point now;
  verified_set checked{64, [&now] { return now; }};
  for (int minute = 0; minute < 20; ++minute) {
    EXPECT_FALSE(checked.contains(block_number(1)));
    checked.insert(block_number(1));
    now += std::chrono::seconds{59};
    EXPECT_TRUE(checked.contains(block_number(1)));
    now += std::chrono::seconds{1};
  }
}

TEST(remembered, places) {
  place_cache all;
  constexpr auto blocks = static_cast<std::uint32_t>(place_cache::entries / 4);
  for (std::uint32_t i = 0; i < blocks; ++i)
    all.insert(block_number(i).multihash(), {1, i, 100}, all.generation());
  std::uint32_t known = 0;
  for (std::uint32_t i = 0; i < blocks; ++i)
    if (auto place = all.find(block_number(i).multihash())) {
      EXPECT_EQ(*place, (pack_place{1, i, 100}));
      ++known;
    }
  EXPECT_GT(known, blocks * 99 / 100);
  const auto before = all.generation();
  all.clear();
  EXPECT_FALSE(all.find(block_number(1).multihash()));
  all.insert(block_number(1).multihash(), {1, 1, 100}, before);
  EXPECT_FALSE(all.find(block_number(1).multihash())) << "the index may have changed since it was asked";
}

} // namespace
} // namespace weir

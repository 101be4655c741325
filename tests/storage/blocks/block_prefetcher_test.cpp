#include "storage/blocks/block_prefetcher.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace weir {
namespace {

struct prefetching : testing::Test {
  static std::vector<cid> numbered(int first, int count) {
    std::vector<cid> ids;
    for (int i = first; i < first + count; ++i)
      ids.push_back(cid::v1(codec::raw, as_bytes("\x12\x20" + std::string(32, static_cast<char>(i)))));
    return ids;
  }

  const cid damaged = numbered(3, 1)[0];
  std::atomic<int> loads = 0;
  block_prefetcher prefetcher{[this](std::span<const cid> ids, std::span<bytes> blocks) {
                                loads += static_cast<int>(ids.size());
                                for (std::size_t i = 0; i < ids.size(); ++i)
                                  blocks[i] = ids[i] == damaged ? bytes{} : to_bytes(ids[i].digest());
                              },
                              2};
  bytes block;
};

TEST_F(prefetching, loads_each_block_once_and_hands_out_only_verified_ones) {
  const auto ids = numbered(0, 15);
  prefetcher.expect(ids);
  prefetcher.expect(ids);
  for (const auto& id : ids) {
    ASSERT_EQ(prefetcher.take(id, block), id != damaged);
    EXPECT_EQ(block == to_bytes(id.digest()), id != damaged);
    EXPECT_FALSE(prefetcher.take(id, block));
  }
  EXPECT_EQ(loads, 15);
}

TEST_F(prefetching, forgets_the_blocks_of_abandoned_reads) {
  const auto ids = numbered(10, 200);
  for (std::size_t i = 0; i < ids.size(); i += 10)
    prefetcher.expect(std::span{ids}.subspan(i, 10));
  EXPECT_TRUE(prefetcher.take(ids.back(), block));
  const auto kept = std::ranges::count_if(ids, [this](const cid& id) { return prefetcher.take(id, block); });
  EXPECT_EQ(static_cast<std::size_t>(kept), block_prefetcher::max_blocks - 1);
}

} // namespace
} // namespace weir

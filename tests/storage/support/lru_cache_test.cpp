#include "storage/support/lru_cache.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

TEST(lru_cache, evicts_the_entry_that_was_used_least_recently) {
  lru_cache<int, int> cache{2};
  cache.put(1, 10);
  cache.put(2, 20);
  EXPECT_EQ(*cache.find(1), 10);
  EXPECT_TRUE(cache.contains(2));
  cache.put(3, 30);
  EXPECT_EQ(cache.find(2), nullptr);
  EXPECT_TRUE(cache.contains(1));
}

TEST(lru_cache, a_replaced_entry_weighs_once_and_the_newest_always_stays) {
  lru_cache<int, int> cache{10};
  cache.put(1, 10, 5);
  cache.put(2, 20, 5);
  cache.put(2, 21, 5);
  EXPECT_TRUE(cache.contains(1));
  EXPECT_EQ(*cache.find(2), 21);
  EXPECT_EQ(cache.put(3, 30, 11), 30);
  EXPECT_FALSE(cache.contains(1) || cache.contains(2));
}

TEST(lru_cache, a_copy_has_its_own_entries) {
  lru_cache<int, int> cache{1};
  cache.put(1, 10);
  auto copy = cache;
  cache.put(2, 20);
  EXPECT_EQ(*copy.find(1), 10);
}

} // namespace
} // namespace weir

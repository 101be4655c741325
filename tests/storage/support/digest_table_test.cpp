#include "storage/support/digest_table.hpp"

#include "storage/hash/digest.hpp"
#include "tests/support/full_disk.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

digest_table::key numbered_key(std::uint64_t i) {
  return digest_table::key_of(sha2_256(as_bytes(std::to_string(i))));
}

TEST(digest_table, knows_the_same_in_memory_and_in_its_file) {
  constexpr std::uint64_t count = 20'000;
  for (std::size_t memory : {4 << 10, 64 << 10, 16 << 20}) {
    test::temp_dir folder;
    digest_table table{folder / "table", memory};
    EXPECT_TRUE(table.empty());
    for (std::uint64_t i = 0; i < count; ++i) {
      ASSERT_TRUE(*table.insert(numbered_key(i), i)) << i;
      ASSERT_FALSE(*table.insert(numbered_key(i / 2), count)) << i;
    }
    for (std::uint64_t i = 0; i < 2 * count; ++i)
      ASSERT_EQ(*table.find(numbered_key(i)), i < count ? std::optional{i} : std::nullopt) << i;
    EXPECT_TRUE(std::filesystem::is_empty(folder.path())) << "a killed process leaves nothing";
  }
}

TEST(digest_table, keys_that_differ_only_at_their_end_are_told_apart) {
  test::temp_dir folder;
  digest_table table{folder / "table", 4 << 10};
  for (std::uint64_t i = 0; i < 600; ++i) // several pages of them, one behind the other
    ASSERT_TRUE(*table.insert({7, 7, i}, i));
  for (std::uint64_t i = 0; i < 600; ++i)
    ASSERT_EQ(*table.find({7, 7, i}), i);
}

TEST(digest_table, needs_the_disk_only_beyond_its_memory_and_says_when_that_is_full) {
  test::temp_dir folder;
  digest_table table{folder / "table", 64 << 10};
  std::uint64_t count = 0;
  result<bool> last = true;
  for (test::full_disk disk{0}; last && count < 10'000; ++count)
    last = table.insert(numbered_key(count));
  EXPECT_GT(count, 1400u);
  ASSERT_FALSE(last);
  EXPECT_EQ(last.error().code, errc::disk_full);
}

} // namespace
} // namespace weir

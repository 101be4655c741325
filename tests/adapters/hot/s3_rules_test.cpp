#include "adapters/s3/s3_rules.hpp"

#include <gtest/gtest.h>

namespace weir::clients {
namespace {

/// The number of parts of an object, and whether all but the last are equal.
std::pair<std::size_t, bool> split_into_parts(std::uint64_t size, std::uint64_t expected_size) {
  const auto first = first_part_size(16 << 20, expected_size);
  std::size_t parts = 1, part = first;
  for (std::uint64_t sent = part; sent < size; sent += part, ++parts) {
    part = next_part_size(part, parts, sent);
    EXPECT_LE(part, std::uint64_t{5} << 30);
  }
  return {parts, part == first};
}

TEST(s3_part_size, every_object_up_to_5_tib_fits_into_the_parts_that_s3_allows) {
  EXPECT_EQ(first_part_size(16 << 20, 1 << 30), 16u << 20);
  for (const std::uint64_t gib : {1, 100, 157, 1024, 5 * 1024}) {
    const auto [parts, equal] = split_into_parts(gib << 30, gib << 30);
    EXPECT_LE(parts, max_s3_parts) << gib;
    EXPECT_TRUE(equal) << gib;
    EXPECT_LE(split_into_parts(gib << 30, 0).first, max_s3_parts) << gib << " GiB, size not known";
  }
}

} // namespace
} // namespace weir::clients

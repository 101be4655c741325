#include "storage/car/car_skimmer.hpp"

#include "storage/car/car_writer.hpp"
#include "storage/hash/digest.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

TEST(car_skimmer, finds_every_block_without_reading_the_large_ones) {
  constexpr std::size_t start = 77;
  bytes file(start, 0xff);
  car_writer car{[&](bytes_view part) {
    file.insert(file.end(), part.begin(), part.end());
    return status{};
  }};
  std::vector<cid> written;
  for (std::size_t i = 0; i < 3000; ++i) {
    const bytes block(i >= 2990 ? (1 << 20) + i : i % 300, static_cast<std::uint8_t>(i));
    written.push_back(cid::v1(codec::raw, hash_code::sha2_256, sha2_256(block)));
    ASSERT_TRUE(i > 0 || car.start({written[0]}));
    ASSERT_TRUE(car.append(written.back(), block));
  }
  file.resize(file.size() + 5000); // the zeros that fill a piece

  std::vector<cid> found;
  std::size_t read = 0;
  for (car_skimmer skimmer{start, file.size() - start}; !skimmer.done();) {
    read += skimmer.length();
    const auto ranges = skimmer.feed(bytes_view{file}.subspan(skimmer.offset(), skimmer.length()));
    ASSERT_TRUE(ranges);
    for (const auto& each : *ranges) {
      const auto block = bytes_view{file}.subspan(each.offset, each.length);
      EXPECT_EQ(each.block, cid::v1(codec::raw, hash_code::sha2_256, sha2_256(block)));
      found.push_back(each.block);
    }
  }
  EXPECT_EQ(found, written);
  EXPECT_LT(read, 1U << 20);
}

TEST(car_skimmer, refuses_a_frame_that_passes_the_end) {
  const bytes car{0x01, 0xa0, 0x7f, 0x01, 0x55};
  EXPECT_EQ(car_skimmer(0, car.size()).feed(car).error().code, errc::malformed);
}

} // namespace
} // namespace weir

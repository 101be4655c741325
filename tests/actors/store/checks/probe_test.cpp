// The verification of a window, which begins and ends anywhere in a CAR.
#include "actors/store/checks/probe.hpp"
#include "messages/types/varint.hpp"
#include "storage/hash/block_cid.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>

namespace weir::test {
namespace {

struct car_window : testing::Test {
  static constexpr std::uint32_t length = 2200; ///< two of the largest frames

  static bytes frames_of(bytes_view data, std::size_t block_size) {
    bytes frames;
    for (; data.size() >= block_size; data = data.subspan(block_size)) {
      const auto block = data.first(block_size);
      const auto id = *cid_of(cid_format{}, block);
      put_varint(frames, id.data().size() + block.size());
      std::ranges::copy(id.data(), std::back_inserter(frames));
      std::ranges::copy(block, std::back_inserter(frames));
    }
    return frames;
  }
  static bytes file() {
    bytes data(5000);
    std::iota(data.begin(), data.end(), std::uint8_t{0});
    return data;
  }
  static bool passes(bytes_view car, std::size_t offset) {
    return verify_probe({.offset = offset, .length = length, .car_window = true}, false, car.subspan(offset, length));
  }
};

TEST_F(car_window, passes_at_every_offset_even_if_the_stored_file_is_a_car) {
  for (const auto& car : {frames_of(file(), 1000), frames_of(file(), 50), frames_of(frames_of(file(), 100), 1000)})
    for (std::size_t offset = 0; offset + length <= car.size(); ++offset)
      ASSERT_TRUE(passes(car, offset)) << offset;
}

TEST_F(car_window, fails_if_its_middle_is_damaged) {
  const auto intact = frames_of(file(), 1000);
  for (std::size_t offset = 0; offset + length <= intact.size(); ++offset) {
    auto car = intact;
    car[offset + length / 2] ^= 0x80;
    ASSERT_FALSE(passes(car, offset)) << offset;
  }
  EXPECT_FALSE(passes(bytes(length), 0));
}

} // namespace
} // namespace weir::test

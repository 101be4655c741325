#include "actors/model/pieces/encrypted_plan.hpp"

#include "messages/types/varint.hpp"
#include "storage/car/car_header.hpp"
#include "storage/encrypted/attachments.hpp"
#include "storage/encrypted/block_offsets.hpp"
#include "storage/encrypted/piece_writer.hpp"
#include "storage/hash/block_cid.hpp"

#include <gtest/gtest.h>

namespace weir::test {
namespace {

content_blocks blocks_to_encrypt(const std::string& name, std::uint64_t size, std::uint64_t block_size = 1 << 20) {
  content_blocks c{content_id{name}, {}, {}};
  for (std::uint64_t at = 0; at < size; at += block_size)
    c.blocks.push_back({*cid_of({}, as_bytes(name + "/" + std::to_string(at))), std::min(block_size, size - at)});
  c.root = c.blocks[0].id;
  return c;
}

/// The padded size of the piece, from the attachment as it is really encoded.
std::uint64_t encrypted_size_of(const planned_piece& plan, std::uint64_t names_of_each = 0) {
  EXPECT_EQ(plan.size(), 1U);
  std::vector<encrypted::block_offset> offsets;
  std::uint64_t end = car_header(header_roots(plan[0])).size();
  for (const auto& b : plan[0].blocks) {
    end += car_frame_size(b.id, b.size);
    offsets.push_back({b.id, end - b.size, b.size});
  }
  EXPECT_EQ(end, plan[0].car_size);
  const auto attached = encrypted::attachment_frames_size(encrypted::encode_block_offsets(offsets)->size());
  const auto list_size = 350 + plan[0].contents.size() * names_of_each; // with a real header and HMAC
  return *encrypted::planned_size(end + attached + encrypted::attachment_frames_size(list_size)
                                  + encrypted::directory_frame_size);
}

TEST(encrypted_plan, nine_tenths_of_a_piece_fit_it) {
  for (unsigned bits = 17; bits <= 35; bits += 3) {
    const auto size = std::uint64_t{1} << bits;
    const auto plan =
        plan_encrypted_pieces({blocks_to_encrypt("a", size / 10 * 6), blocks_to_encrypt("b", size / 10 * 3)}, {});
    ASSERT_EQ(plan->size(), 1U) << bits;
    EXPECT_EQ(encrypted_size_of(plan->front()), size) << bits;
  }
}

TEST(encrypted_plan, no_piece_exceeds_the_largest_size_and_no_block_is_left_out) {
  const piece_options options{.max_piece = 64 << 10};
  for (std::uint64_t block_size = 100; block_size < 60'000; block_size = block_size * 9 / 8) {
    const auto large = blocks_to_encrypt("large", 200'000, block_size);
    const auto plan = plan_encrypted_pieces({blocks_to_encrypt("small", 50), large}, options);
    ASSERT_TRUE(plan) << block_size;
    std::size_t blocks = 0;
    std::uint32_t next_part = 0;
    for (const auto& each : *plan) {
      EXPECT_LE(encrypted_size_of(each), options.max_piece) << block_size;
      blocks += each[0].blocks.size();
      for (const auto& part : each[0].contents)
        if (part.content == large.content) {
          EXPECT_EQ(part.part, next_part++);
        }
    }
    EXPECT_EQ(blocks, large.blocks.size() + 1);
    EXPECT_EQ(plan->back()[0].contents.back().parts, next_part);
  }
}

TEST(encrypted_plan, the_same_bytes_are_in_a_piece_once) {
  auto twin = blocks_to_encrypt("a", 3000, 1000), overlapping = blocks_to_encrypt("c", 1000);
  twin.content = content_id{"b"};
  overlapping.blocks.push_back(twin.blocks[1]);
  const auto plan = plan_encrypted_pieces({blocks_to_encrypt("a", 3000, 1000), overlapping, twin}, {});
  ASSERT_EQ(plan->size(), 1U);
  const auto& car = plan->front()[0];
  EXPECT_EQ(car.contents.size(), 3U);
  EXPECT_EQ(car.roots().size(), 2U);
  EXPECT_EQ(car.blocks.size(), 4U);
}

TEST(encrypted_plan, many_contents_share_a_piece_whose_header_a_reader_accepts) {
  std::vector<content_blocks> contents;
  contents.reserve(30'000);
  for (int i = 0; i < 30'000; ++i)
    contents.push_back(blocks_to_encrypt(std::to_string(i), 10));
  const auto plan = plan_encrypted_pieces(std::move(contents), {});
  ASSERT_EQ(plan->size(), 1U);
  EXPECT_EQ(plan->front()[0].contents.size(), 30'000U);
  EXPECT_EQ(encrypted_size_of(plan->front()), 4U << 20);
  const auto header = car_header(header_roots(plan->front()[0]));
  bytes_view body = header;
  EXPECT_LE(take_varint(body).value_or(0), max_car_header);
  EXPECT_EQ(decode_car_header(body).value_or({}).size(), 8192U);
}

TEST(encrypted_plan, every_part_has_room_for_the_most_names_that_a_content_may_have) {
  const piece_options options{.max_piece = 64 << 10};
  for (std::uint64_t block_size = 100; block_size < 63'000; block_size = block_size * 17 / 16) {
    auto large = blocks_to_encrypt("large", 200'000, block_size);
    large.names = room_for_names(large, options);
    const auto plan = plan_encrypted_pieces({large}, options);
    ASSERT_TRUE(plan) << block_size;
    for (const auto& each : *plan)
      EXPECT_LE(encrypted_size_of(each, large.names), options.max_piece) << block_size;
  }
}

TEST(encrypted_plan, equal_files_whose_names_fit_no_piece_are_spread_over_several) {
  const piece_options options{.max_piece = 64 << 10};
  std::vector contents(1000, blocks_to_encrypt("same", 10));
  std::size_t count = 0;
  for (auto& c : contents) {
    c.content.value = std::to_string(count++);
    c.names = 500;
  }
  const auto plan = plan_encrypted_pieces(contents, options);
  ASSERT_TRUE(plan);
  EXPECT_LE(plan->size(), 11U);
  std::size_t next = 0;
  for (const auto& each : *plan) {
    EXPECT_LE(encrypted_size_of(each, 500), options.max_piece);
    EXPECT_EQ(each[0].blocks.size(), 1U);
    for (const auto& part : each[0].contents)
      EXPECT_EQ(part.content.value, std::to_string(next++));
  }
  EXPECT_EQ(next, contents.size());
}

TEST(encrypted_plan, a_little_over_a_large_piece_becomes_two_pieces) {
  const auto plan =
      plan_encrypted_pieces({blocks_to_encrypt("film", 2000ULL << 20), blocks_to_encrypt("photos", 300 << 20)}, {});
  ASSERT_EQ(plan->size(), 2U);
  EXPECT_EQ(encrypted_size_of(plan->front()) + encrypted_size_of(plan->back()), 2560ULL << 20);
}

TEST(encrypted_plan, a_block_that_fits_only_a_plain_piece_is_refused) {
  const piece_options options{.max_piece = 64 << 10};
  const std::vector contents{blocks_to_encrypt("fits", 1000), blocks_to_encrypt("tight", 64'800)};
  EXPECT_TRUE(too_large_of(contents, options).empty());
  const auto refused = too_large_to_encrypt(contents, options);
  ASSERT_EQ(refused.size(), 1U);
  EXPECT_EQ(refused[0].content.value, "tight");
  EXPECT_EQ(plan_encrypted_pieces(contents, options).error().code, errc::too_large);
}

} // namespace
} // namespace weir::test

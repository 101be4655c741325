#include "actors/model/pieces/plan.hpp"

#include "storage/hash/block_cid.hpp"
#include "storage/pieces/piece_file.hpp"

#include <gtest/gtest.h>

namespace weir::test {
namespace {

content_blocks content_of(const std::string& name, std::vector<std::uint64_t> sizes) {
  content_blocks c{content_id{name}, {}, {}};
  for (std::size_t i = 0; i < sizes.size(); ++i)
    c.blocks.push_back({*cid_of({}, as_bytes(name + std::to_string(i))), sizes[i]});
  c.root = c.blocks[0].id;
  return c;
}

TEST(piece_plan, large_contents_have_segments_of_their_own_and_small_ones_share) {
  std::vector<content_blocks> contents{content_of("large", {200'000}), content_of("a", {10}), content_of("b", {20}),
                                       content_of("c", {30})};
  auto plan = plan_pieces(contents, {});
  ASSERT_TRUE(plan);
  ASSERT_EQ(plan->size(), 1u);
  auto& segments = plan->at(0);
  ASSERT_EQ(segments.size(), 2u);
  EXPECT_EQ(segments[0].contents.size(), 1u);
  EXPECT_EQ(segments[1].contents.size(), 3u);
  EXPECT_EQ(segments[1].roots().size(), 3u);
}

TEST(piece_plan, shared_segments_are_nearly_full_whatever_the_size_of_the_files) {
  for (std::uint64_t size = 500; size < shared_below - 200; size = size * 5 / 4) {
    std::vector<content_blocks> contents;
    while (contents.size() * size < 2'500'000)
      contents.push_back(content_of(std::to_string(contents.size()), {size}));
    const auto segments = plan_pieces(contents, {})->at(0);
    ASSERT_GT(segments.size(), 1U) << size;
    for (const auto& s : std::span{segments}.first(segments.size() - 1)) {
      const auto padded = piece_size_for(s.car_size);
      EXPECT_GT(s.car_size, padded / 100 * 85) << size;
      EXPECT_TRUE(padded >= shared_below && padded <= 1 << 20) << size;
    }
  }
}

TEST(piece_plan, a_block_that_two_small_contents_hold_is_in_their_segment_once) {
  auto a = content_of("same", {10, 20});
  auto b = a;
  b.content = content_id{"other"};
  auto plan = plan_pieces({a, b}, {});
  ASSERT_TRUE(plan);
  EXPECT_EQ(plan->at(0).at(0).blocks.size(), 2u);
  EXPECT_EQ(plan->at(0).at(0).contents.size(), 2u);
}

TEST(piece_plan, the_same_content_again_takes_no_more_room) {
  auto a = content_of("same", {200'000, 200'000}), b = a, c = a;
  b.content = content_id{"again"};
  c.content = content_id{"and again"};
  auto once = plan_pieces({a}, {}), thrice = plan_pieces({a, content_of("other", {300'000}), b, c}, {});
  ASSERT_TRUE(once && thrice);
  ASSERT_EQ(thrice->at(0).size(), 2u);
  auto& shared = thrice->at(0).at(0);
  EXPECT_EQ(shared.contents.size(), 3u);
  EXPECT_EQ(shared.roots(), std::vector{a.root});
  EXPECT_EQ(shared.car_size, once->at(0).at(0).car_size);
}

TEST(piece_plan, each_part_of_a_split_content_is_also_that_of_the_same_one_again) {
  piece_options options;
  options.max_piece = 1 << 20;
  auto a = content_of("huge", std::vector<std::uint64_t>(10, 300'000)), b = a;
  b.content = content_id{"again"};
  auto plan = plan_pieces({a, b}, options);
  ASSERT_TRUE(plan);
  EXPECT_EQ(plan->size(), 4u);
  for (std::size_t i = 0; i < plan->size(); ++i) {
    auto& both = plan->at(i).at(0).contents;
    ASSERT_EQ(both.size(), 2u);
    EXPECT_EQ(both[1].content, b.content);
    EXPECT_EQ(both[1].part, i);
    EXPECT_EQ(both[1].root, both[0].root);
  }
}

TEST(piece_plan, a_content_over_the_largest_piece_is_split_and_every_part_fits) {
  piece_options options;
  options.max_piece = 1 << 20;
  auto plan = plan_pieces({content_of("huge", std::vector<std::uint64_t>(10, 300'000))}, options);
  ASSERT_TRUE(plan);
  EXPECT_EQ(plan->size(), 4u);
  std::size_t blocks = 0;
  for (std::size_t i = 0; i < plan->size(); ++i) {
    auto& segment = plan->at(i).at(0);
    EXPECT_EQ(segment.contents[0].part, i);
    EXPECT_EQ(segment.contents[0].parts, 4u);
    EXPECT_EQ(segment.contents[0].root, segment.blocks[0].id);
    std::vector<std::uint64_t> sizes{segment.car_size};
    EXPECT_TRUE(planned_piece_size(sizes, {256, options.max_piece}));
    blocks += segment.blocks.size();
  }
  EXPECT_EQ(blocks, 10u);
}

TEST(piece_plan, contents_that_do_not_fit_together_go_into_several_pieces) {
  piece_options options;
  options.max_piece = 1 << 20;
  auto plan =
      plan_pieces({content_of("a", {400'000}), content_of("b", {400'000}), content_of("c", {400'000})}, options);
  ASSERT_TRUE(plan);
  EXPECT_GE(plan->size(), 2u);
}

/// Blocks of 1 MiB.
content_blocks large(const std::string& name, std::size_t mebibytes) {
  return content_of(name, std::vector<std::uint64_t>(mebibytes, 1 << 20));
}

std::vector<std::uint64_t> sizes_of(const std::vector<planned_piece>& plan) {
  std::vector<std::uint64_t> out;
  for (auto& piece : plan) {
    std::vector<std::uint64_t> segments;
    for (auto& s : piece)
      segments.push_back(s.car_size);
    out.push_back(*planned_piece_size(segments, {}) >> 20);
  }
  return out;
}

TEST(piece_plan, what_is_a_little_over_half_a_piece_is_not_paid_for_as_a_whole_one) {
  auto film = large("film", 2048), photos = large("photos", 300);
  auto plan = plan_pieces({film, photos}, {});
  ASSERT_TRUE(plan);
  EXPECT_EQ(sizes_of(*plan), (std::vector<std::uint64_t>{4096, 512})) << "8,192 MiB together";
  plan = plan_pieces({large("a", 900), large("b", 900), photos, large("c", 200)}, {});
  ASSERT_TRUE(plan);
  EXPECT_EQ(sizes_of(*plan), (std::vector<std::uint64_t>{2048, 1024}));
  EXPECT_EQ(plan->at(0).size() + plan->at(1).size(), 4u);
}

TEST(piece_plan, a_piece_more_has_to_be_worth_its_deals) {
  auto plan = plan_pieces({large("a", 300), large("b", 200), large("c", 20)}, {});
  ASSERT_TRUE(plan);
  EXPECT_EQ(sizes_of(*plan), std::vector<std::uint64_t>{1024});
  piece_options large_ones;
  large_ones.min_piece = 4ull << 30;
  EXPECT_EQ(plan_pieces({large("film", 2048), large("photos", 300)}, large_ones)->size(), 1u)
      << "a provider takes nothing smaller";
}

TEST(piece_plan, a_block_larger_than_the_largest_piece_is_an_error) {
  piece_options options;
  options.max_piece = 1024;
  auto fits = content_of("fits", {200}), large = content_of("x", {2000});
  auto plan = plan_pieces({fits, large}, options);
  ASSERT_FALSE(plan);
  EXPECT_EQ(plan.error().code, errc::too_large);
  auto refused = too_large_of({fits, large}, options);
  ASSERT_EQ(refused.size(), 1u) << "the other one can be packed without it";
  EXPECT_EQ(refused[0].content, large.content);
  EXPECT_EQ(refused[0].why.value, "2000");
  EXPECT_EQ(refused[0].why.limit, std::to_string(1024 / 128 * 127));
}

} // namespace
} // namespace weir::test

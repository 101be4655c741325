#include "actors/model/pieces/dense_plan.hpp"

#include "storage/car/car_writer.hpp"
#include "storage/filecoin/cbor.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/pieces/car_spacer.hpp"

#include <gtest/gtest.h>

namespace weir::test {
namespace {

content_blocks dense_content(const std::string& name, std::size_t blocks, std::uint64_t size) {
  content_blocks c{content_id{name}, {}, {}};
  for (std::size_t i = 0; i < blocks; ++i)
    c.blocks.push_back({*cid_of({}, as_bytes(name + "/" + std::to_string(i))), size});
  c.root = c.blocks[0].id;
  return c;
}

std::uint64_t written_size(const planned_segment& s) {
  std::uint64_t size = 0;
  car_writer car{[&size](bytes_view data) {
    size += data.size();
    return status{};
  }};
  EXPECT_TRUE(car.start(s.roots()));
  for (const auto& block : s.blocks) {
    EXPECT_TRUE(!block.follows_spacer || car.append(car_spacer_cid(), bytes(car_spacer_zeros)));
    EXPECT_TRUE(car.append(block.id, bytes(block.size)));
  }
  return size;
}

TEST(dense_plan, every_piece_is_one_car_that_fits_and_split_contents_stay_alone) {
  const piece_options options{.max_piece = 4096, .dense = true};
  for (std::uint64_t size = 0; size < 3950; size += 7) {
    const auto plan = plan_pieces({dense_content("a", 1, size), dense_content("split", 5, 1000),
                                   dense_content("b", 2, 500), dense_content("c", 1, size)},
                                  options);
    ASSERT_TRUE(plan);
    std::size_t parts = 0;
    for (const auto& p : *plan) {
      ASSERT_EQ(p.size(), 1U);
      EXPECT_EQ(p[0].car_size, written_size(p[0]));
      EXPECT_LE(p[0].car_size, unpadded_size_of(options.max_piece));
      for (const auto& part : p[0].contents)
        EXPECT_TRUE(part.parts == 1 || p[0].contents.size() == 1);
      parts += p[0].contents.size();
    }
    EXPECT_EQ(parts, 5U);
  }
}

TEST(dense_plan, a_header_has_no_more_roots_than_a_reader_accepts) {
  std::vector<content_blocks> contents(filecoin::cbor_max_elements + 1);
  for (std::size_t i = 0; i < contents.size(); ++i)
    contents[i] = dense_content(std::to_string(i), 1, 10);
  const auto plan = plan_pieces(std::move(contents), {.dense = true});
  ASSERT_TRUE(plan);
  ASSERT_EQ(plan->size(), 2U);
  EXPECT_EQ(plan->at(0)[0].roots().size(), filecoin::cbor_max_elements);
  EXPECT_EQ(plan->at(0)[0].car_size, written_size(plan->at(0)[0]));
}

} // namespace
} // namespace weir::test

#include "storage/encrypted/outer_layout.hpp"

#include "storage/encrypted/outer_blocks.hpp"
#include "storage/encrypted/piece_writer.hpp"
#include "tests/storage/age/age_fixture.hpp"

namespace weir::encrypted {

namespace {

/// Sizes on both sides of every power of two, where varints grow and groups double.
std::vector<std::uint64_t> plain_sizes_near_powers_of_two() {
  std::vector<std::uint64_t> sizes;
  for (std::uint64_t size = 2; size < max_piece_size; size *= 2)
    sizes.insert(sizes.end(), {size - 1, size, size + 1, size + size / 3});
  return sizes;
}

TEST(outer_layout, predicts_the_size_of_every_node) {
  for (const auto size : plain_sizes_near_powers_of_two()) {
    const auto layout = *outer_layout::of(size);
    const auto front = encode_front(layout, bytes(168), bytes(16), digest_list(layout.groups()));
    EXPECT_EQ(front->data.size(), layout.front_size()) << size;
    EXPECT_LE(layout.front_size(), max_front_size(piece_size_for(layout.size()))) << size;
    std::uint64_t end = layout.front_size(), file_size = first_leaf_size;
    for (std::uint64_t group = 0; group < layout.groups(); ++group) {
      const auto node = layout.node_frame(group);
      ASSERT_EQ(layout.leaf_frame(group * layout.group_chunks()).offset, end) << size;
      ASSERT_EQ(layout.group_at(end), group);
      ASSERT_EQ(layout.group_at(node.end() - 1), group);
      end = node.end();
      file_size += layout.file_size_of(group);
    }
    EXPECT_EQ(end, outer_size(size));
    EXPECT_EQ(file_size, age::encrypted_size(size));
    for (const auto group : {std::uint64_t{0}, layout.groups() - 1}) {
      const auto node = encode_group_node(layout, group, digest_list(layout.chunks_in(group)));
      EXPECT_EQ(node->frame.size(), layout.node_frame(group).size) << size;
      EXPECT_LE(node->frame.size(), 52u << 10);
    }
  }
  EXPECT_LE(max_front_size(max_piece_size), 56u << 10);
}

TEST(outer_layout, fits_nine_tenths_of_a_piece_into_that_piece) {
  const auto sizes = plain_sizes_near_powers_of_two();
  for (std::uint64_t piece = 8 << 10; piece <= max_piece_size; piece *= 2) {
    const auto max = max_plain_size(piece);
    EXPECT_GT(max, piece >= 4 << 20 ? piece * 99 / 100 : piece * 9 / 10) << piece;
    EXPECT_EQ(*planned_size(max), piece);
    EXPECT_EQ(test::error_code_of(planned_size(max + 1, {.most = piece})), errc::too_large) << piece;
    for (const auto size : sizes)
      EXPECT_EQ(outer_size(size) <= unpadded_size_of(piece), size <= max) << size << " in " << piece;
  }
}

TEST(outer_layout, refuses_impossible_sizes) {
  EXPECT_EQ(max_plain_size(512), 0u);
  EXPECT_EQ(max_plain_size(100'000), 0u);
  EXPECT_EQ(test::error_code_of(planned_size(0)), errc::invalid_argument);
  EXPECT_EQ(test::error_code_of(planned_size(~std::uint64_t{0})), errc::too_large);
}

} // namespace

} // namespace weir::encrypted

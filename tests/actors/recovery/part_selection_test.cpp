#include "actors/recovery/rebuild/part_selection.hpp"

#include <gtest/gtest.h>

namespace weir::recovery {
namespace {

/// Its piece is named after its time, which is unique in each test.
found_part part_at(std::int64_t time, std::uint64_t generation, const char* lineage, std::uint64_t after,
                   std::uint64_t through) {
  const auto name = std::to_string(time);
  return {cid::v1(codec::raw, hash_code::identity, as_bytes(name)),
          {generation, lineage, revision{after}, revision{through}, unix_ms{time}},
          true,
          deal_id{static_cast<std::uint64_t>(time)}};
}

earlier_part as_earlier_part(const found_part& found) {
  return {found.piece, found.part, {}};
}

TEST(part_selection, a_later_generation_wins_over_higher_revisions) {
  const std::vector parts{part_at(1, 1, "a", 0, 900), part_at(2, 2, "b", 0, 5), part_at(3, 2, "b", 5, 7)};
  EXPECT_EQ(newest_part(parts), &parts[2]);
  EXPECT_EQ(find_fork(parts, parts[2]), nullptr);
}

TEST(part_selection, the_holder_of_a_replaced_seed_cannot_write_the_newest_part) {
  std::vector parts{part_at(1, 1, "a", 0, 9), part_at(2, 7, "x", 0, 99), part_at(3, 1, "y", 0, 99)};
  parts[1].has_current_key = parts[2].has_current_key = false;
  EXPECT_EQ(newest_part(parts), parts.data());
}

TEST(part_selection, a_later_copy_of_a_part_does_not_replace_the_original) {
  std::vector parts{part_at(9, 1, "a", 0, 9), part_at(1, 1, "a", 0, 9)};
  parts[0].part = parts[1].part;
  EXPECT_EQ(newest_part(parts), &parts[1]);
}

TEST(part_selection, every_kind_of_fork_is_found) {
  const auto base = part_at(10, 2, "a", 0, 50);
  for (const auto& other : {part_at(5, 2, "b", 0, 70), part_at(11, 1, "c", 3, 9), part_at(11, 2, "a", 0, 40)}) {
    const std::vector parts{base, other};
    EXPECT_EQ(newest_part(parts), parts.data());
    EXPECT_EQ(find_fork(parts, parts[0]), &parts[1]);
  }
}

TEST(part_selection, a_part_that_the_last_recovery_missed_is_a_fork) {
  std::vector parts{part_at(1, 1, "a", 0, 5), part_at(2, 1, "a", 5, 9), part_at(3, 2, "b", 0, 4)};
  parts[2].is_unrecorded = true; // no part has the record of its own piece
  EXPECT_EQ(find_fork(parts, parts[2]), nullptr);
  parts[1].is_unrecorded = true;
  EXPECT_EQ(find_fork(parts, parts[2]), &parts[1]);
}

TEST(part_selection, a_whole_chain_is_applied_without_other_parts) {
  const std::vector parts{part_at(1, 1, "a", 0, 5), part_at(2, 1, "a", 5, 7), part_at(3, 1, "a", 5, 9)};
  const auto plan = plan_replay(parts, parts[2], {as_earlier_part(parts[0])});
  EXPECT_EQ(plan.pieces, (std::vector{parts[0].piece, parts[2].piece}));
  EXPECT_TRUE(plan.missing.empty());
}

TEST(part_selection, the_previous_chain_stands_in_for_a_missing_base) {
  const auto missing = part_at(4, 2, "b", 0, 3);
  const std::vector parts{part_at(5, 2, "b", 3, 4), part_at(3, 1, "a", 8, 9), part_at(1, 1, "a", 0, 5),
                          part_at(2, 1, "a", 0, 8)};
  const auto plan = plan_replay(parts, parts[0], {as_earlier_part(missing)});
  EXPECT_EQ(plan.pieces, (std::vector{parts[3].piece, parts[1].piece, parts[0].piece}));
  ASSERT_EQ(plan.missing.size(), 1U);
  EXPECT_EQ(plan.missing[0].piece, missing.piece);
}

} // namespace
} // namespace weir::recovery

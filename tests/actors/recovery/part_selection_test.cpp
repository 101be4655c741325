#include "actors/recovery/rebuild/histories.hpp"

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

/// A user made its last change.
found_part changed_part(found_part found) {
  auto& part = found.part;
  part.changed = {epoch{part.time.value}, part.time, part.lineage, part.through};
  return found;
}

/// The base that a recovery from `origin` writes.
found_part recovered_part(std::int64_t time, const char* lineage, const found_part& origin) {
  auto base = part_at(time, origin.part.generation + 1, lineage, 0, 3);
  base.part.changed = origin.part.changed;
  base.forks = {{origin.part.lineage, origin.part.through}};
  return base;
}

found_list list_at(std::int64_t time, std::uint64_t generation, const char* lineage, std::uint64_t at) {
  return {generation, lineage, revision{at}, unix_ms{time}, epoch{time}, unix_ms{time}};
}

cid start_of(const catalog_history& history) {
  return history.start.value_or(found_part{}).piece;
}

TEST(histories, a_generation_of_an_earlier_release_continues_the_one_before) {
  const std::vector parts{part_at(1, 1, "a", 0, 900), part_at(2, 2, "b", 0, 5), part_at(3, 2, "b", 5, 7)};
  const auto found = find_histories(parts, {});
  EXPECT_EQ(start_of(found.at(0)), parts[2].piece);
  EXPECT_TRUE(found.at(0).has_changes_of(found.at(1)));
}

TEST(histories, the_holder_of_a_replaced_seed_cannot_write_the_newest_part) {
  std::vector parts{part_at(1, 1, "a", 0, 9), part_at(2, 7, "x", 0, 99), part_at(3, 1, "y", 0, 99)};
  parts[1].has_current_key = parts[2].has_current_key = false;
  EXPECT_EQ(start_of(find_histories(parts, {}).at(0)), parts[0].piece);
}

TEST(histories, a_later_copy_of_a_part_does_not_replace_the_original) {
  std::vector parts{part_at(9, 1, "a", 0, 9), part_at(1, 1, "a", 0, 9)};
  parts[0].part = parts[1].part;
  EXPECT_EQ(start_of(find_histories(parts, {}).at(0)), parts[1].piece);
}

TEST(histories, every_kind_of_fork_is_found_and_the_later_side_wins) {
  const auto base = part_at(10, 2, "a", 0, 50);
  for (const auto& later : {part_at(11, 2, "b", 0, 70), part_at(11, 1, "c", 3, 9), part_at(11, 2, "a", 0, 40)})
    for (const auto& parts : {std::vector{base, later}, std::vector{changed_part(base), changed_part(later)}}) {
      const auto found = find_histories(parts, {});
      EXPECT_EQ(start_of(found.at(0)), later.piece);
      EXPECT_FALSE(found.at(0).has_changes_of(found.at(1)));
    }
}

TEST(histories, a_trial_loses_although_it_wrote_last) {
  const auto base = changed_part(part_at(1, 1, "a", 0, 5));
  const std::vector parts{base, changed_part(part_at(2, 1, "a", 5, 9)), recovered_part(3, "trial", base)};
  const auto found = find_histories(parts, {});
  EXPECT_EQ(start_of(found.at(0)), parts[1].piece);
  EXPECT_TRUE(found.at(0).has_changes_of(found.at(1)));
  EXPECT_FALSE(found.at(1).has_changes_of(found.at(0)));
}

TEST(histories, a_recovered_node_with_a_slow_clock_follows_its_ancestor) {
  const auto base = changed_part(part_at(9, 1, "a", 0, 5));
  EXPECT_EQ(find_histories(std::vector{base, recovered_part(2, "b", base)}, {}).at(0).id, "b");
}

TEST(histories, a_name_list_is_a_change_unless_its_piece_was_repacked) {
  const auto base = changed_part(part_at(1, 1, "a", 0, 5));
  const std::vector parts{base, changed_part(recovered_part(2, "b", base))};
  std::vector lists{list_at(3, 1, "a", 8)};
  EXPECT_EQ(find_histories(parts, lists).at(0).id, "a");
  lists[0].added = base.part.time;
  EXPECT_EQ(find_histories(parts, lists).at(0).id, "b");
}

TEST(histories, one_with_only_name_lists_starts_from_its_ancestor) {
  const std::vector parts{changed_part(part_at(1, 1, "a", 0, 5))};
  const auto found =
      find_histories(parts, std::vector{list_at(2, 1, "a", 8), list_at(3, 2, "b", 4), list_at(4, 3, "c", 4)});
  EXPECT_EQ(found.at(0).id, "c");
  EXPECT_EQ(start_of(found.at(0)), parts[0].piece);
  EXPECT_TRUE(found.at(0).includes("a", revision{8}) && found.at(0).includes("b", revision{4}));
  EXPECT_FALSE(found.at(0).includes("a", revision{9}));
}

TEST(histories, recoveries_without_a_catalog_follow_each_other) {
  std::vector lists{list_at(3, 0, "c", 4), list_at(1, 0, "", 8), list_at(2, 0, "b", 4)};
  const auto last = find_histories({}, lists).at(0);
  EXPECT_TRUE(last.id == "c" && last.includes("", revision{8}) && last.includes("b", revision{4}));
  lists.push_back(list_at(4, 0, "", 9)); // the first node went on
  const auto found = find_histories({}, lists);
  EXPECT_EQ(found.at(0).id, "unnamed");
  EXPECT_TRUE(found.at(1).includes("", revision{8}));
}

TEST(histories, an_unfinished_base_is_used_only_if_nothing_else_is_there) {
  std::vector parts{part_at(1, 1, "a", 0, 5), part_at(2, 1, "a", 0, 9)};
  parts[1].part.last_row = "x";
  EXPECT_EQ(start_of(find_histories(parts, {}).at(0)), parts[0].piece);
  EXPECT_EQ(start_of(find_histories(std::span{parts}.last(1), {}).at(0)), parts[1].piece);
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

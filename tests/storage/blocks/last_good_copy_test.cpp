// A block has two copies, one is damaged unnoticed, and the store is about to delete the other.
#include "tests/storage/blocks/pack_fixture.hpp"

#include <algorithm>

#include <gtest/gtest.h>

namespace weir {
namespace {

struct last_good_copy : test::store_with_packs {
  std::vector<cid> reported;
  std::filesystem::path damaged = car("damaged.car", 0, 5);

  void damage_block_2() {
    damage(damaged, 2);
    store->on_damage([this](const cid& id, const std::string&) { reported.push_back(id); });
  }

  /// The piece file that a provider would download is whole again, and no second copy was needed.
  void expect_repaired_in_place() {
    expect_kept_and_reported();
    std::ifstream file{damaged, std::ios::binary};
    EXPECT_EQ((bytes{std::istreambuf_iterator<char>{file}, {}}), test::car_of(0, 5));
    EXPECT_EQ(test::loose_files(path), 0);
    EXPECT_EQ(own_files(), 0);
  }

  void expect_kept_and_reported() {
    EXPECT_EQ(reported, std::vector{test::id_of(2)});
    reopen();
    for (int i = 0; i < 5; ++i)
      EXPECT_TRUE(serves(i)) << i;
  }
};

TEST_F(last_good_copy, survives_the_drop_of_its_pack) {
  const auto good = car("good.car", 0, 5);
  ASSERT_TRUE(store->add_pack(damaged));
  ASSERT_TRUE(store->add_pack(good));
  ASSERT_TRUE(serves(2)); // an earlier check is no evidence
  damage_block_2();
  ASSERT_TRUE(store->drop_pack(good, keeping(0, 5)));
  expect_repaired_in_place();
}

// A packed content has no block references: its piece is what keeps its blocks.
TEST_F(last_good_copy, survives_the_drop_of_its_pack_without_a_reference) {
  const auto good = car("good.car", 0, 5);
  ASSERT_TRUE(store->add_pack(damaged));
  ASSERT_TRUE(store->add_pack(good));
  damage_block_2();
  ASSERT_TRUE(store->drop_pack(good, keeping(0, 0)));
  expect_repaired_in_place();
}

TEST_F(last_good_copy, survives_a_compaction_without_a_reference) {
  ASSERT_TRUE(import(0, 5));
  ASSERT_TRUE(store->add_pack(damaged));
  damage_block_2();
  ASSERT_TRUE(store->compact(keeping(0, 0)));
  expect_repaired_in_place();
}

TEST_F(last_good_copy, is_copied_when_the_other_pack_cannot_be_repaired) {
  const auto good = car("good.car", 0, 5);
  ASSERT_TRUE(store->add_pack(damaged));
  ASSERT_TRUE(store->add_pack(good));
  damage_block_2();
  auto overwritten = test::car_of(0, 5);
  const auto at = std::ranges::search(overwritten, test::block(2)).begin();
  std::fill(at - 8, at + 8, 0); // the end of the frame's CID too, so the place may be another block's
  test::write_file(damaged, overwritten);
  ASSERT_TRUE(store->drop_pack(good, keeping(0, 0)));
  expect_kept_and_reported();
  EXPECT_EQ(test::loose_files(path), 1);
}

TEST_F(last_good_copy, survives_a_compaction) {
  ASSERT_TRUE(import(0, 5));
  ASSERT_TRUE(store->add_pack(damaged));
  damage_block_2();
  ASSERT_TRUE(store->compact(keeping(0, 5)));
  expect_repaired_in_place();
}

TEST_F(last_good_copy, stays_loose_when_a_pack_is_added_unverified) {
  for (int i = 0; i < 5; ++i)
    ASSERT_TRUE(store->put(test::id_of(i), test::block(i)));
  damage_block_2();
  ASSERT_TRUE(store->add_pack(damaged, false));
  expect_kept_and_reported();
  EXPECT_EQ(test::loose_files(path), 1);
}

TEST_F(last_good_copy, stays_loose_in_each_group_that_is_hashed_together) {
  constexpr int count = 41; // full groups and a rest, with every hash kernel
  const auto pack = car("large.car", 0, count);
  for (int i = 0; i < count; ++i)
    ASSERT_TRUE(store->put(test::id_of(i), test::block(i)));
  for (const int i : {15, 16, count - 1})
    damage(pack, i);
  ASSERT_TRUE(store->add_pack(pack, false));
  EXPECT_EQ(test::loose_files(path), 3);
  reopen();
  for (int i = 0; i < count; ++i)
    EXPECT_TRUE(serves(i)) << i;
}

TEST_F(last_good_copy, stays_loose_when_it_was_written_during_a_failed_drop) {
  ASSERT_TRUE(store->add_pack(damaged));
  damage_block_2();
  ASSERT_FALSE(store->drop_pack(damaged, [this](bytes_view) -> result<bool> {
    EXPECT_TRUE(store->put(test::id_of(2), test::block(2)));
    return fail(errc::io, "The references are unreadable.");
  }));
  expect_kept_and_reported();
}

TEST_F(last_good_copy, ends_the_reports_of_a_quarantined_copy_in_an_own_pack) {
  ASSERT_TRUE(import(0, 5));
  damage(path / ".packs/own-1.car", 2);
  EXPECT_EQ(store->check_all({})->damaged.size(), 1U);
  EXPECT_EQ(store->check_all({})->damaged.size(), 1U) << "the block has no good copy";
  ASSERT_TRUE(store->add_pack(car("good.car", 0, 5)));
  EXPECT_TRUE(store->check_all({})->damaged.empty());
  EXPECT_EQ(store->check_all({.repair = true})->mended.size(), 1U);
}

} // namespace
} // namespace weir

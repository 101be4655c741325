// Conflicts, limits and the stored form of groups. group_model_test.cpp compares their reads and events.
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/contents/old_place.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/transaction_batch.hpp"
#include "tests/storage/records/group_fixture.hpp"

#include <gtest/gtest.h>

namespace weir::records {
namespace {

using test::change_own_copies;
using test::change_set_copies;
using test::numbered_content;

struct content_groups_test : ::testing::Test, test::group_store {
  std::shared_ptr<const reader> seen; ///< has one group of three

  void SetUp() override {
    ASSERT_TRUE(commit_batch(0, 3));
    seen = store->snapshot();
  }
  errc outcome(transaction_builder t) const {
    const auto done = commit(*seen, std::move(t));
    return done ? errc::none : done.error().code;
  }
  std::size_t group_count() const { return store->snapshot()->list<content_group>()->size(); }
};

TEST_F(content_groups_test, a_change_of_a_set_stores_one_row_and_one_event) {
  const auto done = commit(*seen, change_set_copies(*seen, 0, 2));
  ASSERT_TRUE(done);
  EXPECT_EQ((*done)->mutations.size(), 1U);
  EXPECT_EQ((*done)->events.size(), 1U);
}

TEST_F(content_groups_test, a_change_of_a_member_conflicts_with_an_earlier_one_of_its_group) {
  ASSERT_EQ(outcome(change_set_copies(*seen, 0, 2)), errc::none);
  EXPECT_EQ(outcome(change_own_copies(*seen, 1, 3)), errc::conflict);
}

TEST_F(content_groups_test, a_change_of_a_group_conflicts_with_a_member_that_has_left) {
  ASSERT_EQ(outcome(change_own_copies(*seen, 1, 3)), errc::none);
  EXPECT_EQ(outcome(change_set_copies(*seen, 0, 2)), errc::conflict);
  transaction_batch batch{*seen};
  batch.add(change_own_copies(batch, 0, 3));
  batch.add(change_set_copies(batch, 2, 2));
  EXPECT_EQ(outcome(std::move(batch).take()), errc::conflict);
}

TEST_F(content_groups_test, members_leave_in_parallel_and_the_last_one_deletes_the_group) {
  ASSERT_EQ(outcome(change_own_copies(*seen, 0, 3)), errc::none);
  ASSERT_EQ(outcome(change_own_copies(*seen, 1, 3)), errc::none);
  ASSERT_EQ(outcome(change_own_copies(*seen, 2, 3)), errc::conflict);
  seen = store->snapshot();
  ASSERT_EQ(outcome(change_own_copies(*seen, 2, 3)), errc::none);
  EXPECT_EQ(group_count(), 0U);
}

TEST_F(content_groups_test, grouping_conflicts_with_a_new_placement_in_either_order) {
  for (const unsigned number : {10U, 11U}) {
    ASSERT_TRUE(commit_batch(number, 1));
    seen = store->snapshot();
    const auto id = numbered_content(number).id;
    std::array<transaction_builder, 2> both;
    write_loose(both[0], *seen->get<content>(id));
    ASSERT_TRUE(group_contents(*seen, both[0], {.min_members = 1}));
    both[1].create(placement{id, old_part, 1, test::cid_named("piece"), 0, 0, 0, {}});
    EXPECT_EQ(outcome(both[number % 2]), errc::none);
    EXPECT_EQ(outcome(both[1 - number % 2]), errc::conflict);
  }
}

TEST_F(content_groups_test, a_group_cannot_be_removed_as_a_whole) {
  const auto set = sets_of_bucket(*seen, {})->front();
  auto removed = set.sample;
  removed.state = content_state::removed;
  transaction_builder t;
  update_set(t, set, removed);
  EXPECT_EQ(outcome(t), errc::internal);
}

TEST_F(content_groups_test, a_group_has_a_limited_size) {
  ASSERT_TRUE(commit_batch(10, max_group_members + 2, "bob"));
  const auto sets = *sets_of_owner(*store->snapshot(), owner_id{"bob"});
  ASSERT_EQ(sets.size(), 2U);
  EXPECT_EQ(std::max(sets[0].count, sets[1].count), max_group_members);
}

TEST(member_rows, keep_their_stored_form) {
  const auto member = numbered_content(4);
  const auto row = encode_member_row(member, group_id{"g"});
  EXPECT_EQ(to_hex(as_bytes(row)), "00016703616e6e000666696c6520340a0155000666696c652034040e010101040103000104");
  EXPECT_EQ(encode(*decode_content_row(member.id.value, row)), encode(member));
  EXPECT_FALSE(decode<content>(row));
  for (std::size_t size = 0; size < row.size(); ++size)
    EXPECT_FALSE(decode_content_row("id", row.substr(0, size))) << size;
}

} // namespace
} // namespace weir::records

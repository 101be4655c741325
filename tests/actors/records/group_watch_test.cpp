// What the hub's watches deliver for groups of contents.
#include "actors/records/log_watches.hpp"
#include "actors/records/state_watches.hpp"
#include "tests/storage/records/group_fixture.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

struct group_watch_test : ::testing::Test, test::group_store {
  static constexpr unsigned members = 1000;
  log_tail log{store};
  std::map<std::uint64_t, std::vector<log_batch>> batches;
  log_watches logs{log, [this](std::uint64_t id, const auto& batch) { batches[id].push_back(*batch); }};

  /// Revision 1 stores the group, and revisions 2 and 4 change it. Its first member leaves at revision 3.
  void SetUp() override {
    ASSERT_TRUE(commit_batch(0, members));
    for (const unsigned rev : {2U, 3U, 4U}) {
      const auto state = store->snapshot();
      ASSERT_TRUE(
          commit(*state, rev == 3 ? test::change_own_copies(*state, 0, rev) : test::change_set_copies(*state, 1, rev)));
    }
  }

  /// Acknowledges every batch, and returns the number of events in each transaction.
  std::vector<std::size_t> event_counts(open_log_watch watch) {
    const auto id = batches.size();
    logs.add(id, std::move(watch), store->head());
    std::vector<std::size_t> counts;
    for (std::size_t next = 0;; ++next) {
      while (logs.waiting())
        logs.step(log, store->head());
      if (next == batches[id].size())
        return counts;
      EXPECT_EQ(batches[id].size(), next + 1) << "a batch came before the last one was acknowledged";
      for (const auto& entry : batches[id][next].entries)
        counts.push_back(entry->events.size());
      logs.acknowledge(id, log, store->head());
    }
  }
  using sizes = std::vector<std::size_t>;
};

TEST_F(group_watch_test, large_transactions_come_one_at_a_time_and_are_shared) {
  EXPECT_EQ(event_counts({}), (sizes{members, members, members - 1}));
  ASSERT_EQ(batches[0].size(), 3U);
  EXPECT_EQ(batches[0][1].upto.value, 3U);
  EXPECT_EQ(event_counts({batches[0][1].upto, {}}), sizes{members - 1});
  EXPECT_EQ(batches[1].back().entries, batches[0].back().entries);
}

TEST_F(group_watch_test, filters_apply_to_the_members_at_each_revision) {
  EXPECT_EQ(event_counts({{}, {{}, {test::numbered_content(0).id.value}, {}}}).size(), 2U);
  EXPECT_EQ(event_counts({{}, {{event_kind::content_changed}, {}, owner_id{"ann"}}}).size(), 2U);
  EXPECT_EQ(event_counts({{}, {{}, {test::numbered_content(1).id.value}, owner_id{"bob"}}}), sizes{});
  EXPECT_EQ(event_counts({{}, {}, content_events::per_set}), (sizes{1, 1, 0, 1}));
}

TEST_F(group_watch_test, a_watch_ends_if_its_transaction_is_compacted_before_the_expansion) {
  logs.add(0, {}, {});
  logs.announce(*store->read_log({}));
  ASSERT_TRUE(store->retain(store->head()));
  logs.acknowledge(0, log, store->head());
  EXPECT_EQ(batches[0].back().ended.code, errc::compacted);
  EXPECT_EQ(batches[0].back().upto.value, 1U);
  EXPECT_FALSE(logs.knows(0));
}

TEST_F(group_watch_test, a_state_watch_gets_whole_contents) {
  for (const auto after : {std::optional<revision>{}, std::optional{revision{1}}}) {
    std::vector<state_change> changes;
    state_watches states{store, [&changes](std::uint64_t, const state_batch& batch) { changes = batch.changes; }};
    states.add(0, {{table_id::contents}, test::numbered_content(5).id.value, after}, store->head());
    states.step(log, store->head());
    ASSERT_EQ(changes.size(), 1U);
    EXPECT_EQ(changes[0].rev.value, 4U);
    EXPECT_EQ(records::decode<content>(*changes[0].value)->copies, 4U);
  }
}

} // namespace
} // namespace weir

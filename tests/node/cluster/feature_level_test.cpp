// What a member may write at the previous feature level, and the tombstones in a cluster's journal.
#include "actors/cluster/consensus/feature_gate.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/repair/state_copy.hpp"
#include "storage/records/transaction_builder.hpp"
#include "storage/replication/older_version.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::cluster {
namespace {

constexpr table_id later_table{200}; // an unused number below that of the last table
constexpr event_kind later_event{250};

TEST(feature_level, the_previous_level_gets_its_own_versions_and_no_later_event_or_deletion) {
  const auto known =
      records::transaction_builder{}.put(member{}).put(access_token{}).say(event_kind::vault_piece, "a").take();
  auto t = known;
  t.events.push_back({later_event, "a", {}, {}});
  t.mutations.push_back({later_table, "key", std::nullopt});
  ASSERT_TRUE(restrict_to_level(t, previous_feature_level));
  EXPECT_EQ(t.events, known.events);
  ASSERT_EQ(t.mutations.size(), known.mutations.size());
  EXPECT_EQ(t.mutations.back().value, records::encode_as_version(access_token{}, 3));
}

TEST(feature_level, a_record_gets_its_older_version_only_if_nothing_is_lost) {
  EXPECT_EQ(records::encode_as_version_without_loss(log_position{5, 6, 0}, 1), "\x01\x05\x06");
  EXPECT_FALSE(records::encode_as_version_without_loss(log_position{5, 6, 7}, 1));
}

TEST(feature_level, a_write_to_a_later_table_waits_for_the_upgrade) {
  transaction t{{}, {{later_table, "key", "value"}}, {{later_event, "a", {}, {}}}};
  EXPECT_TRUE(restrict_to_level(t, supported_feature_level));
  EXPECT_EQ(t.events.size(), 1U);
  const auto refused = restrict_to_level(t, previous_feature_level);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, errc::no_quorum);
}

TEST(feature_level, a_transaction_of_later_events_alone_still_commits) {
  const test::temp_dir folder;
  transaction t{{}, {}, {{later_event, "a", {}, {}}}};
  ASSERT_TRUE(restrict_to_level(t, previous_feature_level));
  const auto done = (*records::record_store::open(folder / "records"))->commit(t, unix_ms{1});
  ASSERT_TRUE(done);
  EXPECT_TRUE((*done)->events.empty());
}

/// The target has the record, and replays a journal from which its history has been erased.
void expect_erased_deletion(std::uint32_t position_version) {
  const test::temp_dir folder;
  const auto source = *records::record_store::open(folder / "source");
  const auto target = *records::record_store::open(folder / "target");
  const mutation position{table_id::cluster_state, log_position::key,
                          records::encode_as_version(log_position{1, 1, 1}, position_version)};
  const transaction put{{}, {{table_id::ffs_cids, "private", "x"}, {table_id::ffs_cids, "other", "x"}, position}, {}};
  ASSERT_TRUE(source->commit(put, unix_ms{1}) && target->commit(put, unix_ms{1}));
  ASSERT_TRUE(source->commit({{}, {{table_id::ffs_cids, "private", std::nullopt}, position}, {}}, unix_ms{2}));
  for (revision at; at < source->head();)
    at = *source->erase_from_history([](const mutation& m) { return m.key == "private"; },
                                     [](const event&) { return false; }, at);
  const auto page = records::read_copy_page(*source, {false, revision{}, 0, {}});
  EXPECT_EQ(records::encode(*page).find("private"), std::string::npos);
  ASSERT_TRUE(records::replay_journal(*target, *page));
  EXPECT_FALSE(*target->snapshot()->find_raw(table_id::ffs_cids, "private"));
  EXPECT_TRUE(*target->snapshot()->find_raw(table_id::ffs_cids, "other"));
}

TEST(feature_level, an_erased_deletion_does_not_name_its_key) {
  expect_erased_deletion(1);
  expect_erased_deletion(2);
}

} // namespace
} // namespace weir::cluster

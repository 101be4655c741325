// What a member may write at an earlier feature level, and the journal entries that only level 2 has.
#include "actors/cluster/consensus/feature_gate.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/policy/tables.hpp"
#include "actors/model/queue/job_records.hpp"
#include "actors/model/warm/tables.hpp"
#include "storage/records/layout.hpp"
#include "storage/records/sync_run_table.hpp"
#include "storage/records/transaction_builder.hpp"
#include "storage/records/version_tables.hpp"
#include "storage/replication/older_version.hpp"
#include "storage/replication/state_copy.hpp"
#include "tests/storage/records/samples.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::cluster {
namespace {

constexpr table_id later_table{200};

TEST(feature_level, level_1_gets_known_records_unchanged_and_no_later_event_or_deletion) {
  auto known = records::transaction_builder{}.create(content{}).put(member{}).say(event_kind::member_seen, "a").take();
  auto t = known;
  t.events.push_back({event_kind::member_diverged, "a", {}, {}});
  t.mutations.push_back({later_table, "key", std::nullopt});
  ASSERT_TRUE(restrict_to_level(t, 1));
  EXPECT_EQ(t.events, known.events);
  ASSERT_EQ(t.mutations.size(), known.mutations.size());
  const auto written = std::ranges::find(t.mutations, table_id::contents, &mutation::table);
  EXPECT_EQ(written->value, records::encode_as_version(content{}, 4));
}

TEST(feature_level, a_record_gets_its_older_version_only_if_nothing_is_lost) {
  EXPECT_EQ(records::encode_as_version_without_loss(log_position{5, 6, 0}, 1), "\x01\x05\x06");
  EXPECT_FALSE(records::encode_as_version_without_loss(log_position{5, 6, 7}, 1));
}

TEST(feature_level, a_write_to_a_later_table_waits_for_the_upgrade) {
  transaction t{{}, {{later_table, "key", "value"}}, {{event_kind::member_diverged, "a", {}, {}}}};
  EXPECT_TRUE(restrict_to_level(t, supported_feature_level));
  EXPECT_EQ(t.events.size(), 1U);
  EXPECT_FALSE(restrict_to_level(t, 2));
  const auto refused = restrict_to_level(t, 1);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, errc::no_quorum);
}

TEST(feature_level, level_2_gets_its_own_versions_and_events) {
  auto t = records::transaction_builder{}.put(warm::set_record{}).say(event_kind::warm_set_changed, "a").take();
  t.events.push_back({event_kind::risk_raised, "a", {}, {}});
  ASSERT_TRUE(restrict_to_level(t, 2));
  EXPECT_EQ(t.events.size(), 1U);
  EXPECT_EQ(t.mutations.at(0).value, records::encode_as_version(warm::set_record{}, 1));
}

TEST(feature_level, derived_records_are_dropped_with_their_events) {
  for (const std::uint64_t level : {1U, 2U}) {
    transaction t{{}, {{table_id::source_failures, "key", "value"}}, {{event_kind::piece_problem, "a", {}, {}}}};
    ASSERT_TRUE(restrict_to_level(t, level));
    EXPECT_TRUE(t.events.empty());
    EXPECT_EQ(std::ranges::count(t.mutations, table_id::source_failures, &mutation::table), 0);
  }
}

TEST(feature_level, only_the_default_policy_loses_the_reading_of_its_duration) {
  collection_policy policy;
  policy.max_within_s = 360;
  auto own = records::transaction_builder{}.put(policy).take();
  policy.collection = collection_policy::node_default;
  auto of_node = records::transaction_builder{}.put(policy).take();
  EXPECT_FALSE(restrict_to_level(own, 2));
  EXPECT_TRUE(restrict_to_level(of_node, 2));
}

TEST(feature_level, a_rescan_job_waits_for_level_6) {
  queue::queue_job job;
  job.settings.kind = "rescan";
  auto t = records::transaction_builder{}.put(job).take();
  EXPECT_FALSE(restrict_to_level(t, 5));
  EXPECT_TRUE(restrict_to_level(t, 6));
}

template <class R>
void expect_version_at_level_6(const R& record, std::uint32_t version) {
  transaction t{{}, {{records::table_of<R>::id, "key", records::encode(record)}}, {}};
  ASSERT_TRUE(restrict_to_level(t, 6));
  EXPECT_EQ(t.mutations.at(0).value, records::encode_as_version(record, version));
}

TEST(feature_level, level_6_keeps_its_own_fields_and_loses_later_ones) {
  expect_version_at_level_6(test::sample<deal>(), 5);
  auto uncompressed = test::sample<piece>();
  uncompressed.uncompressed_size = 0;
  expect_version_at_level_6(uncompressed, 6);
  expect_version_at_level_6(test::sample<sync_run>(), 2);
  auto approved = test::sample<provider>();
  approved.unapproved = false;
  expect_version_at_level_6(approved, 6);
  auto job = test::sample<queue::queue_job>();
  auto deleting_excluded = records::transaction_builder{}.put(job).take();
  EXPECT_FALSE(restrict_to_level(deleting_excluded, 6));
  job.settings.delete_excluded = false;
  auto with_rhythm = records::transaction_builder{}.put(job).take();
  EXPECT_FALSE(restrict_to_level(with_rhythm, 7));
  job.settings.expect_every = {};
  auto with_wait = records::transaction_builder{}.put(job).take();
  EXPECT_FALSE(restrict_to_level(with_wait, 7));
  job.settings.max_wait = queue::job_settings::default_max_wait;
  expect_version_at_level_6(job, 3);
}

TEST(feature_level, level_7_keeps_its_own_fields) {
  transaction t;
  t.mutations.push_back({table_id::run_marks, "key", records::encode_as_version(run_marks{}, 1)});
  t.mutations.push_back({table_id::deals, "key", records::encode_as_version(test::sample<deal>(), 6)});
  t.mutations.push_back({table_id::providers, "key", records::encode_as_version(test::sample<provider>(), 7)});
  const auto before = t.mutations;
  ASSERT_TRUE(restrict_to_level(t, 7));
  EXPECT_TRUE(std::ranges::equal(t.mutations, before, {}, &mutation::value, &mutation::value));
}

template <class R>
void expect_unchanged_at_level_8(std::uint32_t version) {
  const auto value = records::encode_as_version(test::sample<R>(), version);
  transaction t{{}, {{records::table_of<R>::id, "key", value}}, {}};
  ASSERT_TRUE(restrict_to_level(t, 8));
  EXPECT_EQ(t.mutations.at(0).value, value);
}

TEST(feature_level, level_8_keeps_its_own_fields) {
  expect_unchanged_at_level_8<piece>(7);
  expect_unchanged_at_level_8<archive_settings>(5);
  expect_unchanged_at_level_8<queue::queue_job>(6);
  expect_unchanged_at_level_8<queue::queue_run>(2);
  expect_unchanged_at_level_8<collection_policy>(3);
  expect_unchanged_at_level_8<dataset>(2);
  expect_unchanged_at_level_8<dataset_publication>(2);
  expect_unchanged_at_level_8<policy_record>(1);
}

TEST(feature_level, a_compressed_piece_waits_for_level_8) {
  transaction t{{}, {{table_id::pieces, "key", records::encode(test::sample<piece>())}}, {}};
  EXPECT_FALSE(restrict_to_level(t, 7));
  EXPECT_TRUE(restrict_to_level(t, 8));
}

TEST(feature_level, an_unapproved_provider_is_unreachable_at_level_6) {
  provider named;
  named.reachable = named.unapproved = true;
  transaction t{{}, {{table_id::providers, "key", records::encode(named)}}, {}};
  ASSERT_TRUE(restrict_to_level(t, 6));
  EXPECT_FALSE(records::decode<provider>(*t.mutations.at(0).value)->reachable);
}

TEST(feature_level, run_marks_are_dropped_without_the_events_of_other_changes) {
  auto t = records::transaction_builder{}.put(run_marks{}).put(member{}).say(event_kind::member_seen, "a").take();
  ASSERT_TRUE(restrict_to_level(t, 6));
  EXPECT_EQ(std::ranges::count(t.mutations, table_id::run_marks, &mutation::table), 0);
  EXPECT_EQ(t.events.size(), 1U);
}

TEST(feature_level, a_url_template_waits_for_level_2) {
  replication wanted;
  wanted.url = "https://example.org/{PIECE_CID}";
  auto with_template = records::transaction_builder{}.put(wanted).take();
  wanted.single_deal = true;
  auto single_deal = records::transaction_builder{}.put(wanted).take();
  EXPECT_TRUE(restrict_to_level(single_deal, 1));
  EXPECT_FALSE(restrict_to_level(with_template, 1));
  EXPECT_TRUE(restrict_to_level(with_template, 2));
}

TEST(feature_level, a_hashed_invitation_waits_for_level_2) {
  auto plain = records::transaction_builder{}.put(accounts::invitation{.code = "code"}).take();
  auto hashed = records::transaction_builder{}.put(accounts::invitation{.code = "sha256 00"}).take();
  EXPECT_TRUE(restrict_to_level(plain, 1));
  EXPECT_FALSE(restrict_to_level(hashed, 1));
  EXPECT_TRUE(restrict_to_level(hashed, 2));
}

TEST(feature_level, a_transaction_of_later_events_alone_still_commits) {
  const test::temp_dir folder;
  transaction t{{}, {}, {{event_kind::member_diverged, "a", {}, {}}}};
  ASSERT_TRUE(restrict_to_level(t, 1));
  const auto done = (*records::record_store::open(folder / "records"))->commit(t, unix_ms{1});
  ASSERT_TRUE(done);
  EXPECT_TRUE((*done)->events.empty());
}

/// The target has the record, and replays a journal from which its history has been erased.
void expect_erased_deletion(std::uint32_t position_version, bool names_key) {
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
  EXPECT_EQ(records::encode(*page).find("private") != std::string::npos, names_key);
  ASSERT_TRUE(records::replay_journal(*target, *page));
  EXPECT_FALSE(*target->snapshot()->find_raw(table_id::ffs_cids, "private"));
  EXPECT_TRUE(*target->snapshot()->find_raw(table_id::ffs_cids, "other"));
}

TEST(feature_level, an_erased_deletion_names_its_key_only_for_members_of_level_1) {
  expect_erased_deletion(1, true);
  expect_erased_deletion(2, false);
}

} // namespace
} // namespace weir::cluster

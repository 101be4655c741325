// The service that owns the local copies, on a disk that fails.
#include "actors/disk/store_report.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "tests/actors/support/service_requests.hpp"
#include "tests/support/bad_sector.hpp"

namespace weir::test {
namespace {

struct local_store_faults : domain_fixture {
  bytes data = random_bytes(300'000);
  content kept;

  void SetUp() override {
    add_providers(7);
    start();
    kept = upload("kept", data);
  }

  std::string_view some_data() const { return as_text(data).substr(100'000, 64); }

  std::filesystem::path file_with_data() const {
    for (const auto& entry : std::filesystem::recursive_directory_iterator{dir / ""})
      if (entry.is_regular_file() && as_text(read_whole(entry.path())).find(some_data()) != std::string::npos)
        return entry.path();
    ADD_FAILURE() << "no file has the data";
    return {};
  }

  void make_safe() {
    ASSERT_TRUE(close_global());
    settle();
    ASSERT_EQ(deal_states()[deal_state::active], 6);
  }

  void set_providers_offline(bool offline) {
    for (auto& entry : providers->all)
      entry.second.offline = offline;
  }

  void wait(std::chrono::minutes time) {
    wall += std::chrono::milliseconds{time}.count();
    advance(time);
  }

  bool is_store_intact() {
    const auto found = ask<store_report_ptr>(domain_tree.keeper, check_store{false});
    return found && (*found)->whole();
  }

  bool is_readable() { return read_all(kept.id, read_from::local).value_or({}) == data; }
  bool has_problem() const { return get<content>(kept.id).problem.any(); }

  void scrub_every_hour() {
    options.scrubs.interval_s = 3600;
    restart();
  }
};

TEST_F(local_store_faults, a_read_of_an_unreadable_sector_repairs_it_from_a_provider) {
  make_safe();
  const bad_sector sector{file_with_data(), some_data()};
  EXPECT_TRUE(is_readable());
  EXPECT_EQ(sector.reads_left, 0);
  EXPECT_EQ(events(event_kind::store_damaged).size(), 1);
  EXPECT_EQ(events(event_kind::store_repaired).size(), 1);
  EXPECT_TRUE(is_store_intact());
}

TEST_F(local_store_faults, a_piece_with_an_unreadable_sector_is_fetched_for_its_next_deal) {
  make_safe();
  restart();
  const bad_sector sector{file_with_data(), some_data()};
  pass(250);
  slash_one();
  settle();
  EXPECT_GT(sector.failed_reads, 0);
  EXPECT_EQ(deal_states()[deal_state::active], 6);
  EXPECT_TRUE(is_store_intact());
}

TEST_F(local_store_faults, a_download_that_cannot_read_its_piece_has_it_repaired) {
  make_safe();
  const auto held = all<deal>().at(0);
  const auto hosted = ask<hosted_piece>(domain_tree.piece_host, piece_access{held.piece, held.transfer_token});
  ASSERT_TRUE(hosted) << to_string(hosted.error());
  const bad_sector sector{file_with_data(), some_data()};
  hosted->report(0, 0, true);
  run();
  EXPECT_EQ(sector.reads_left, 0);
}

TEST_F(local_store_faults, a_check_names_a_pin_that_lacks_a_block) {
  ASSERT_TRUE(ask<pin>(domain_tree.keeper, add_pin{kept.owner, kept.cid}));
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, kept.id}));
  std::filesystem::remove(file_with_data());
  const auto found = ask<store_report_ptr>(domain_tree.keeper, check_store{false});
  ASSERT_EQ((*found)->missing.size(), 1);
  EXPECT_EQ((*found)->missing[0].content.value, kept.cid.text());
}

TEST_F(local_store_faults, an_unreadable_block_does_not_stop_its_bucket) {
  const auto other = upload("other", random_bytes(200'000));
  const bad_sector sector{file_with_data(), some_data()};
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<content>(other.id).state, content_state::active);
  EXPECT_TRUE(has_problem());
}

TEST_F(local_store_faults, a_report_about_an_intact_block_changes_nothing) {
  ASSERT_TRUE(ask_service(*this, report_damaged_block{kept.cid}));
  EXPECT_TRUE(events(event_kind::store_damaged).empty());
  EXPECT_TRUE(is_readable());
}

TEST_F(local_store_faults, an_only_copy_returns_without_a_command_when_the_fault_ends) {
  bad_sector sector{file_with_data(), some_data()};
  EXPECT_FALSE(is_readable());
  wait(std::chrono::minutes{1});
  EXPECT_TRUE(has_problem());
  EXPECT_EQ(failing_services(*this), std::set<std::string>{"local_store"});
  sector.reads_left = 0;
  wait(std::chrono::minutes{2});
  EXPECT_FALSE(has_problem());
  EXPECT_TRUE(failing_services(*this).empty());
  EXPECT_TRUE(is_readable());
  EXPECT_EQ(events(event_kind::store_damaged).size(), 1);
}

TEST_F(local_store_faults, an_only_copy_returns_after_a_restart_too) {
  {
    const bad_sector sector{file_with_data(), some_data()};
    EXPECT_FALSE(is_readable());
  }
  restart();
  ASSERT_TRUE(has_problem());
  wait(std::chrono::minutes{1});
  EXPECT_FALSE(has_problem());
  EXPECT_TRUE(is_readable());
}

TEST_F(local_store_faults, a_check_that_finds_the_block_again_ends_the_problem) {
  {
    const bad_sector sector{file_with_data(), some_data()};
    EXPECT_FALSE(is_readable());
  }
  ASSERT_TRUE(has_problem());
  ASSERT_TRUE(ask<store_report_ptr>(domain_tree.keeper, check_store{true}));
  EXPECT_FALSE(has_problem());
}

TEST_F(local_store_faults, a_quarantined_file_stays_only_while_its_block_is_needed) {
  const bad_sector sector{file_with_data(), some_data()};
  EXPECT_FALSE(is_readable());
  ASSERT_TRUE(ask<garbage>(domain_tree.keeper, collect_garbage{}));
  ASSERT_EQ(blocks->stat()->quarantined, 1);
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, kept.id}));
  EXPECT_EQ(blocks->stat()->quarantined, 0);
}

TEST_F(local_store_faults, a_damaged_piece_that_waits_for_providers_is_reported_at_once) {
  set_providers_offline(true);
  ASSERT_TRUE(close_global());
  live(3);
  const bad_sector sector{file_with_data(), some_data()};
  EXPECT_FALSE(is_readable());
  EXPECT_EQ(all<piece>().at(0).problem.code, errc::corrupt);
}

TEST_F(local_store_faults, a_repair_is_repeated_when_the_providers_return) {
  make_safe();
  const bad_sector sector{file_with_data(), some_data()};
  set_providers_offline(true);
  EXPECT_FALSE(is_readable());
  set_providers_offline(false);
  wait(std::chrono::minutes{1});
  EXPECT_EQ(events(event_kind::store_repaired).size(), 1);
  EXPECT_TRUE(is_store_intact());
}

TEST_F(local_store_faults, a_missing_file_is_reported_like_a_damaged_one) {
  std::filesystem::remove(file_with_data());
  EXPECT_FALSE(is_readable());
  EXPECT_EQ(events(event_kind::store_damaged).size(), 1);
  EXPECT_TRUE(has_problem());
}

TEST_F(local_store_faults, the_removal_of_a_lost_content_ends_the_retries) {
  std::filesystem::remove(file_with_data());
  EXPECT_FALSE(is_readable());
  ASSERT_FALSE(failing_services(*this).empty());
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, kept.id}));
  EXPECT_TRUE(failing_services(*this).empty());
}

TEST_F(local_store_faults, a_scrub_repairs_a_piece_by_range) {
  make_safe();
  const bad_sector sector{file_with_data(), some_data()};
  scrub_every_hour();
  wait(std::chrono::minutes{59});
  ASSERT_TRUE(events(event_kind::store_damaged).empty());
  wait(std::chrono::minutes{1});
  EXPECT_EQ(sector.reads_left, 0) << "the file was not repaired in place";
  EXPECT_TRUE(is_store_intact());
}

TEST_F(local_store_faults, a_scrub_finds_a_damaged_block_that_has_no_other_copy) {
  const bad_sector sector{file_with_data(), some_data(), 0};
  scrub_every_hour();
  wait(std::chrono::minutes{60});
  EXPECT_TRUE(has_problem());
}

TEST_F(local_store_faults, a_scrub_finds_a_missing_block) {
  scrub_every_hour();
  std::filesystem::remove(file_with_data());
  wait(std::chrono::minutes{60});
  EXPECT_TRUE(has_problem());
}

TEST_F(local_store_faults, a_single_node_does_not_scrub_by_default) {
  const bad_sector sector{file_with_data(), some_data()};
  wait(std::chrono::minutes{8 * 24 * 60});
  EXPECT_EQ(sector.failed_reads, 0);
}

} // namespace
} // namespace weir::test

// The days that count for a backup, and how its condition stands to its causes.
#include "actors/health/arrivals/arrival_log.hpp"
#include "actors/health/conditions/condition_history.hpp"
#include "actors/health/conditions/vault_conditions.hpp"
#include "actors/health/outcome/active_days.hpp"
#include "actors/health/outcome/backup_outcomes.hpp"

#include "actors/collections/entries.hpp"
#include "actors/model/contents/wrong_clock.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/queue/job_records.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "storage/records/sync_run_table.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::outcome_tests {

using enum health::condition_code;
using health::condition;
using health::ms_per_day;

constexpr std::int64_t minute_ms = 60'000;

unix_ms noon_of(std::int64_t day) {
  return unix_ms{(20'000 + day) * ms_per_day + ms_per_day / 2};
}

TEST(active_days, a_day_counts_once_after_a_quarter_of_an_hour) {
  health::active_days days;
  EXPECT_TRUE(days.advance(14 * minute_ms, noon_of(0)).empty());
  EXPECT_TRUE(days.advance(10 * minute_ms, noon_of(1)).empty());
  EXPECT_EQ(days.advance(5 * minute_ms, noon_of(1)).size(), 1U);
  EXPECT_EQ(days.advance(60 * minute_ms, noon_of(400)).size(), 1U) << "a wrong clock adds one day";
  EXPECT_TRUE(days.advance(60 * minute_ms, noon_of(1)).empty());
  EXPECT_EQ(days.advance(10 * ms_per_day, noon_of(20)).size(), 11U);
}

TEST(wrong_clock, only_a_clock_that_was_ahead_is_corrected) {
  const std::vector once_ahead{noon_of(1), noon_of(2), noon_of(368)};
  const std::vector nightly{noon_of(1), noon_of(2), noon_of(3), noon_of(4), noon_of(5)};
  clock_reading now{unix_ms{noon_of(3).value - minute_ms * 60}};
  EXPECT_TRUE(was_clock_ahead(once_ahead, now));
  EXPECT_FALSE(was_clock_ahead(nightly, now));
  EXPECT_FALSE(was_clock_ahead(nightly, noon_of(-100)));
  now.has_chain = true;
  EXPECT_FALSE(was_clock_ahead(once_ahead, now));
  now.head = noon_of(6);
  EXPECT_TRUE(was_clock_ahead(once_ahead, now));
  EXPECT_FALSE(was_clock_ahead(nightly, now));
}

/// A node without a chain, whose runs count once they are whole.
class backup_outcome : public testing::Test {
protected:
  void SetUp() override {
    commit(*collections::create_collection(*store->snapshot(), home, false));
    job.settings.no_watch = job.settings.deletes = true;
    put(job);
    found();
  }

  void commit(transaction_builder t) {
    const auto done = store->commit(t.take(), noon_of(today));
    ASSERT_TRUE(done);
    log.on_transaction(**done, [this] { return health::calendar_time{noon_of(today)}; });
  }

  template <class Record>
  void put(const Record& record) {
    commit(std::move(transaction_builder{}.put(record)));
  }

  void add_run() {
    sync_run run{home.id, ++number};
    run.started = run.ended = noon_of(today);
    put(run);
    found();
  }

  std::string found() {
    const auto findings = *health::find_outcome_conditions(*store->snapshot(), nullptr, false, log.all());
    log.follow_backups(findings.positions, today);
    return findings.conditions.empty() ? "" : to_string(findings.conditions[0].severity);
  }

  std::string after_days(int count) {
    for (int i = 0; i < count; ++i)
      log.count_day(++today);
    return found();
  }

  test::temp_dir dir;
  std::unique_ptr<records::record_store> store = *records::record_store::open(dir / "records");
  health::arrival_log log;
  collection home{collection_id{"id"}, owner_id{"local"}, "home"};
  queue::queue_job job{home.owner, "home", "api", {.kind = "folder", .every = 86'400, .target = "home"}, true};
  std::int64_t today = 0;
  std::uint64_t number = 0;
};

TEST_F(backup_outcome, warns_on_the_seventh_day_and_is_serious_on_the_fourteenth) {
  add_run();
  log.count_day(today);
  EXPECT_EQ(after_days(6), "");
  EXPECT_EQ(after_days(1), "warning");
  EXPECT_EQ(after_days(6), "warning");
  EXPECT_EQ(after_days(1), "serious");
  add_run();
  EXPECT_EQ(after_days(6), "");
}

TEST_F(backup_outcome, a_pause_is_a_warning_also_when_it_has_just_ended) {
  add_run();
  job.paused = true;
  put(job);
  EXPECT_EQ(after_days(40), "warning");
  job.paused = false;
  put(job);
  EXPECT_EQ(after_days(3), "warning");
  commit(*queue::remove_job(*store->snapshot(), {job.owner, job.name}));
  EXPECT_EQ(found(), "");
}

TEST_F(backup_outcome, a_first_run_is_exempt_while_it_advances) {
  for (int week = 0; week < 4; ++week) {
    commit(std::move(transaction_builder{}.create(collection_entry{home.id, std::to_string(week)})));
    found();
    EXPECT_EQ(after_days(6), "");
  }
  EXPECT_EQ(after_days(1), "warning");
}

TEST_F(backup_outcome, a_disk_in_the_drawer_is_no_cause_of_a_wait_while_another_is_attached) {
  const auto wait_with = [this](bool is_spare_attached) {
    const problem away{errc::unreachable, "It is away."};
    put(vaults::vault{.name = "main", .is_attached = false, .problem = away, .seen = noon_of(today)});
    put(vaults::vault{.name = "spare", .is_attached = is_spare_attached, .seen = noon_of(today)});
    auto all = *health::find_vault_conditions(*store->snapshot(), noon_of(today));
    all.push_back(condition::of(data_waiting, "node", "disk", {errc::disk_full, "It waits."}));
    health::name_known_causes(all);
    return all.back().problem.message;
  };
  archive_settings settings;
  settings.needs_vault = true;
  put(settings);
  EXPECT_EQ(wait_with(true), "It waits.");
  EXPECT_EQ(wait_with(false), "It waits. The likely cause: Vault main: It is away.");
}

class stale_backup : public testing::Test {
protected:
  std::string review(std::vector<condition> present) {
    health::name_known_causes(present);
    health::sort_conditions(present);
    std::string alerts;
    for (const auto& change : history.update(present, {{unix_ms{1}}}, {}, true))
      alerts += std::string{change.event} + " " + change.id + ";";
    return alerts;
  }

  health::condition_history history;
  const condition stale = condition::of(backup_stale, "collection", "home", {errc::timeout, "It is old."});
  const condition stalled = condition::of(data_stalled, "content", "file", {errc::timeout, "No progress."});
};

TEST_F(stale_backup, is_no_second_alert_after_its_cause) {
  EXPECT_EQ(review({stalled}), "began data-stalled;");
  EXPECT_EQ(review({stalled, stale}), "");
}

TEST_F(stale_backup, keeps_its_alert_when_the_same_stall_shows_later) {
  EXPECT_EQ(review({stale}), "began backup-stale;");
  EXPECT_EQ(review({stalled, stale}), "worsened backup-stale;");
  EXPECT_EQ(review({stalled, stale}), "");
}

TEST_F(stale_backup, names_a_failure_that_is_not_listed_yet) {
  std::vector found{stale, stalled, condition::of(service_failing, "node", "warm_sets", {errc::internal, "Stuck."})};
  health::name_known_causes(found);
  EXPECT_EQ(found[0].problem.message, "It is old. The likely cause: Stuck.");
  EXPECT_EQ(found[1].problem.message, "No progress. The likely cause: Stuck.");
}

} // namespace weir::outcome_tests

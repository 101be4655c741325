// The rule for data that does not arrive.
#include "actors/health/arrivals/arrival_log.hpp"
#include "actors/health/arrivals/source_conditions.hpp"

#include "actors/collections/entries.hpp"
#include "actors/model/queue/job_records.hpp"
#include "storage/records/sync_run_table.hpp"
#include "storage/records/version_tables.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::arrival_tests {

using health::ms_per_day;

class arriving_data : public testing::Test {
protected:
  void SetUp() override { commit(*collections::create_collection(*store->snapshot(), photos, false)); }

  health::calendar_time now() const { return {unix_ms{static_cast<std::int64_t>((1 + today) * ms_per_day)}}; }

  void commit(transaction_builder t) {
    const auto done = store->commit(t.take(), now().wall);
    ASSERT_TRUE(done);
    log.on_transaction(**done, [this] { return now(); });
  }

  template <class Record>
  void put(const Record& record) {
    transaction_builder t;
    t.put(record);
    commit(std::move(t));
  }

  void write(const std::string& path = "file", std::uint64_t size = 100) {
    ++photos.entries;
    put(photos);
    const auto before = store->snapshot()->find<collection_entry>({photos.id, path}).value_or({});
    transaction_builder t;
    t.put(collection_entry{photos.id, path, {}, {}, size}, before ? &before->value : nullptr);
    commit(std::move(t));
  }

  void refuse(errc why, const std::string& path, std::uint64_t size = 100) {
    log.on_upload(*store->snapshot(), {local_operator, "photos", fail(why, "Refused."), path, size}, now());
  }

  void expect_every(std::string_view rhythm) {
    collection_policy policy{photos.id};
    policy.expect_every = *arrival_rhythm::parse(rhythm);
    put(policy);
  }

  void add_sync(sync_outcome outcome, const std::string& folder = {}) {
    sync_run run{photos.id, ++number};
    run.origin.folder = folder;
    run.started = run.ended = now().wall;
    run.outcome = std::move(outcome);
    put(run);
  }

  void add_failed_sync(const std::string& folder = {}) { add_sync({.unchanged = 1, .problem = "Stopped."}, folder); }

  void add_partial_sync(const std::string& path) {
    add_sync({.unchanged = 9, .failed = 1, .failures = {{path, "No."}}});
  }

  void add_job_run(const std::string& trigger, const queue::run_failure& failure) {
    const auto time = now().wall;
    job.runs = ++number;
    put(job);
    put(queue::queue_run{job.owner, job.name, number, trigger, failure.reason == errc::none ? "done" : "failed", time,
                         time, "Message.", failure.reason, failure.lacks_source, failure.left_out});
  }

  /// Those that need no further ageing.
  std::string found() {
    findings = *health::find_source_conditions(*store->snapshot(), log.all(), now());
    log.update(findings.sources, now());
    std::string text;
    for (const auto& c : findings.conditions)
      text += c.is_pending ? "" : c.id + " " + to_string(c.severity) + ";";
    return text;
  }

  test::temp_dir dir;
  std::unique_ptr<records::record_store> store = *records::record_store::open(dir / "records");
  health::arrival_log log;
  health::source_findings findings;
  collection photos{collection_id{"id"}, owner_id{"local"}, "photos"};
  queue::queue_job job{photos.owner, "nightly", "api", {.kind = "folder", .every = 86'400, .target = "photos"}, true};
  double today = 0;
  std::uint64_t number = 0;
};

TEST_F(arriving_data, refusals_warn_from_the_third_day_although_small_files_arrive) {
  for (; today < 5; ++today) {
    refuse(errc::disk_full, "dump" + std::to_string(today), 1000);
    write("lock", 10);
    EXPECT_EQ(found(), today < 3 ? "" : "uploads-refused:photos warning;") << today;
  }
  write("next dump", 900);
  EXPECT_EQ(found(), "");
}

TEST_F(arriving_data, one_refused_night_and_a_client_that_only_waits_raise_nothing) {
  refuse(errc::disk_full, "once");
  today = 4;
  EXPECT_EQ(found(), "");
  write("once");
  for (; today < 8; ++today) {
    refuse(errc::overloaded, "a");
    refuse(errc::precondition, "b", 1'000'000);
    EXPECT_EQ(found(), "") << today;
    write("c");
  }
}

TEST_F(arriving_data, a_source_of_weekdays_has_stopped_only_after_more_than_a_weekend) {
  for (int day = 0; day < 16; ++day) {
    today = day;
    EXPECT_EQ(found(), day == 15 ? "source-stopped:photos warning;" : "") << day;
    if (day < 12 && day % 7 < 5)
      write();
  }
  expect_every("never");
  EXPECT_EQ(found(), "");
}

TEST_F(arriving_data, an_occasional_source_stops_unnoticed_unless_its_rhythm_is_stated) {
  for (today = 0; today <= 30; today += 3)
    write();
  today = 37;
  EXPECT_EQ(found(), "");
  expect_every("7d");
  EXPECT_EQ(found(), "");
  today = 38;
  EXPECT_EQ(found(), "source-stopped:photos serious;");
}

TEST_F(arriving_data, a_stated_rhythm_counts_without_any_write) {
  expect_every("1d");
  EXPECT_EQ(found(), "");
  today = 2;
  EXPECT_EQ(found(), "source-stopped:photos serious;");
}

TEST_F(arriving_data, the_removal_of_a_nightly_job_raises_nothing) {
  for (; today < 10; ++today) {
    add_job_run("schedule", {});
    write();
    EXPECT_EQ(found(), "");
  }
  commit(*queue::remove_job(*store->snapshot(), {job.owner, job.name}));
  today = 30;
  EXPECT_EQ(found(), "");
}

TEST_F(arriving_data, an_absent_source_is_a_notice_until_the_fourth_planned_run) {
  constexpr queue::run_failure absent{errc::not_found, true};
  for (int run = 1; run <= 4; ++run) {
    add_job_run(run % 2 == 0 ? "request" : "schedule", absent);
    for (const char* trigger : {"retry", "retry", "retry", "source", "source"})
      add_job_run(trigger, absent);
    EXPECT_EQ(found(), "source-absent:nightly notice;" + std::string{run == 4 ? "job-failing:nightly serious;" : ""});
  }
  expect_every("14d");
  EXPECT_EQ(found(), "source-absent:nightly notice;");
}

TEST_F(arriving_data, an_absence_does_not_age_before_the_first_attempt_after_a_holiday) {
  job.due = now().wall;
  add_job_run("schedule", {errc::not_found, true});
  today = 16;
  found();
  EXPECT_EQ(findings.conditions.at(1).ageing, health::ageing::none);
  add_job_run("source", {errc::not_found, true});
  found();
  EXPECT_EQ(findings.conditions.at(1).ageing, health::ageing::calendar);
}

TEST_F(arriving_data, only_a_path_that_fails_in_three_runs_is_reported) {
  for (const char* path : {"tmp1", "tmp2", "locked", "locked"}) {
    add_partial_sync(path);
    EXPECT_EQ(found(), "");
  }
  add_partial_sync("locked");
  EXPECT_EQ(found(), "paths-left-out:photos warning;");
  for (int run = 0; run < 3; ++run)
    add_failed_sync();
  EXPECT_EQ(found(), "sync-failing:photos serious;paths-left-out:photos warning;");
}

TEST_F(arriving_data, a_job_that_leaves_a_path_out_neither_fails_nor_is_overdue) {
  for (; today < 10; ++today) {
    for (const char* trigger : {"schedule", "retry", "retry", "retry"}) {
      add_job_run(trigger, {errc::forbidden, false, 1});
      add_partial_sync(".locked");
    }
    EXPECT_EQ(found(), today < 2 ? "" : "paths-left-out:photos warning;");
    EXPECT_EQ(findings.conditions.size(), today < 2 ? 0U : 1U);
  }
}

TEST_F(arriving_data, a_retry_after_a_night_off_counts_as_a_run) {
  for (const char* trigger : {"schedule", "retry", "retry"}) {
    add_job_run(trigger, {errc::forbidden, false, 1});
    add_partial_sync(".locked");
    EXPECT_EQ(found(), today < 2 ? "" : "paths-left-out:photos warning;");
    ++today;
  }
}

TEST_F(arriving_data, an_interrupted_first_upload_does_not_fail_while_it_stores_files) {
  for (int night = 0; night < 5; ++night) {
    write();
    add_failed_sync();
    EXPECT_EQ(found(), "");
  }
  add_failed_sync();
  add_failed_sync();
  EXPECT_EQ(found(), "sync-failing:photos serious;");
}

TEST_F(arriving_data, interrupted_runs_are_a_notice_while_they_store_files) {
  add_job_run("schedule", {});
  add_sync({.files = 1});
  for (int day = 0; day < 6; ++day) {
    put(sync_run{photos.id, ++number});
    write();
    add_job_run("retry", {errc::shutting_down});
  }
  EXPECT_EQ(found(), "sync-failing:photos:interrupted notice;");
  for (int day = 0; day < 4; ++day)
    add_job_run("retry", {errc::io});
  EXPECT_EQ(found(), "job-failing:nightly serious;sync-failing:photos:interrupted notice;");
}

TEST_F(arriving_data, a_complete_run_of_another_folder_hides_nothing) {
  for (int night = 0; night < 3; ++night) {
    add_failed_sync("laptop/");
    add_sync({}, "desktop/");
  }
  EXPECT_EQ(found(), "sync-failing:photos serious;");
  add_sync({});
  EXPECT_EQ(found(), "");
}

TEST_F(arriving_data, a_schedule_without_a_run_is_pending_from_its_due_time) {
  add_job_run("schedule", {});
  found();
  EXPECT_TRUE(findings.conditions.empty());
  today = 1.1;
  found();
  const auto& late = findings.conditions.at(0);
  EXPECT_TRUE(late.id == "sync-overdue:nightly" && late.is_pending && late.ageing == health::ageing::running_time);
}

TEST(arrival_rhythm, reads_what_it_writes_and_refuses_a_bare_number) {
  for (const char* text : {"auto", "never", "7d", "36h", "90min", "61s"})
    EXPECT_EQ(arrival_rhythm::parse(text)->text(), text);
  for (const char* text : {"", "7", "0d", "daily", "-1d", "4000d"})
    EXPECT_FALSE(arrival_rhythm::parse(text)) << text;
}

} // namespace weir::arrival_tests

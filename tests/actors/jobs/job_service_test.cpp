// The service `jobs`.
#include "actors/backup/stretches/stretch_records.hpp"
#include "actors/collections/requests.hpp"
#include "actors/jobs/job_requests.hpp"
#include "actors/store/content/upload.hpp"
#include "tests/actors/support/service_fixture.hpp"

namespace weir::test {
namespace {

using namespace queue;
using namespace std::chrono_literals;

struct job_service : service_fixture {
  const caller alice{owner_id{"alice"}, false, {}, ffs::scope::all, {}, {}};

  void SetUp() override { start(); }

  template <class Request>
  static Request named(const std::string& name) {
    Request q;
    q.name = name;
    return q;
  }

  result<job_view> put(const std::string& name, job_settings settings, const caller& who = local_operator) {
    auto q = named<put_job_request>(name);
    q.settings = std::move(settings);
    return request(q, who);
  }

  void elapse(std::chrono::milliseconds time) {
    wall += time.count();
    advance(time);
  }

  /// "TRIGGER STATE" of each run, oldest first.
  std::vector<std::string> history(const std::string& name) const {
    std::vector<std::string> runs;
    for (const auto& run : all<queue_run>())
      if (run.job == name)
        runs.insert(runs.begin(), run.trigger + " " + run.state);
    return runs;
  }
};

/// A snapshot whose first read of a single record fails.
struct once_failing_reader final : records::reader {
  explicit once_failing_reader(snapshot base) : base{std::move(base)} {}

  revision at() const override { return base->at(); }
  result<std::optional<records::raw_record>> find_raw(table_id table, std::string_view key) const override {
    return std::exchange(has_failed, true) ? base->find_raw(table, key) : fail(errc::io);
  }
  status scan_raw(table_id table, const records::scan_range& range, const records::raw_visitor& visit) const override {
    return base->scan_raw(table, range, visit);
  }

  snapshot base;
  mutable bool has_failed = false;
};

TEST_F(job_service, does_not_replace_a_job_that_it_cannot_read) {
  ASSERT_TRUE(put("often", {.kind = "gc", .every = 60}));
  auto wanted = all<queue_job>().at(0);
  wanted.settings.every = 120;
  const auto changed = put_job(once_failing_reader{records->snapshot()}, wanted, {});
  ASSERT_FALSE(changed);
  EXPECT_EQ(changed.error().code, errc::io);
}

TEST_F(job_service, no_stretch_outlives_a_removal_of_its_job_at_the_same_time) {
  ASSERT_TRUE(put("docs", {.kind = "gc", .every = 60}));
  const auto job = all<queue_job>().at(0);
  const file_settings file{*request(collections::create_request{"docs"}), "image"};
  domain d;
  d.commits.records = records;
  const auto stretch = [&] {
    const uploaded dag{upload("file", random_bytes(10)).cid, 10, 10, 1, 1};
    const auto made =
        make_content(stretches::make_id(next_uuid()), {job.owner, "stretch"}, dag, epoch{1}, unix_ms{wall});
    return record_stretch(d, *records->snapshot(), {job.owner, job.name}, file, made, bucket_id{next_uuid()});
  };
  const auto removal = [&] { return remove_job(*records->snapshot(), {job.owner, job.name}); };
  const auto commit = [this](result<transaction_builder> t) {
    const auto done = t ? to_status(records->commit(t->take(), unix_ms{wall})) : status{t.error()};
    return done ? errc::none : done.error().code;
  };

  const auto early_removal = removal();
  ASSERT_EQ(commit(stretch()), errc::none);
  EXPECT_EQ(commit(early_removal), errc::conflict) << "it has not seen the stretch";
  const auto late_stretch = stretch();
  ASSERT_EQ(commit(removal()), errc::none);
  EXPECT_EQ(commit(late_stretch), errc::conflict);
  EXPECT_EQ(commit(stretch()), errc::not_found);
}

TEST_F(job_service, runs_a_job_on_its_schedule_unless_it_is_paused) {
  ASSERT_TRUE(put("often", {.kind = "gc", .every = 60}));
  elapse(59s);
  EXPECT_TRUE(history("often").empty());
  restart();
  elapse(1s);
  EXPECT_EQ(history("often"), std::vector<std::string>{"schedule done"});
  ASSERT_TRUE(request(named<pause_job_request>("often")));
  elapse(10min);
  EXPECT_EQ(request(named<run_job_request>("often")).error().code, errc::precondition);
  EXPECT_EQ(history("often").size(), 1U);
  ASSERT_TRUE(request(named<resume_job_request>("often")));
  EXPECT_EQ(history("often").size(), 2U);
}

TEST_F(job_service, makes_up_a_daily_run_that_the_machine_has_slept_through) {
  ASSERT_TRUE(put("nightly", {.kind = "gc", .at = "02:00"}));
  wall += std::chrono::milliseconds{72h}.count(); // no timer advances
  elapse(1min);
  EXPECT_EQ(history("nightly"), std::vector<std::string>{"schedule done"});
}

TEST_F(job_service, retries_after_one_and_after_four_seconds) {
  ASSERT_TRUE(put("site", {.kind = "pin", .retries = 2, .source = "example.org"})); // this node has no router
  elapse(1s);
  elapse(3999ms);
  EXPECT_EQ(history("site").size(), 2U);
  elapse(1ms);
  elapse(1h);
  EXPECT_EQ(history("site"), (std::vector<std::string>{"request failed", "retry failed", "retry failed"}));
}

TEST_F(job_service, repeats_a_run_that_a_crash_has_interrupted) {
  begin_request(service_ids::jobs, named<run_job_request>("gc"));
  while (history("gc").empty() && run_once()) {
  }
  crash();
  start();
  elapse(1s);
  EXPECT_EQ(history("gc"), (std::vector<std::string>{"request failed", "retry done"}));
}

TEST_F(job_service, runs_a_job_after_its_event) {
  ASSERT_TRUE(put("sweep", {.kind = "gc", .on = "content.stored"}));
  EXPECT_TRUE(history("sweep").empty());
  upload("file", random_bytes(100));
  run();
  EXPECT_EQ(history("sweep"), std::vector<std::string>{"content.stored done"});
}

TEST_F(job_service, runs_two_jobs_of_a_user_at_once_and_the_others_afterwards) {
  for (const char* name : {"a", "b", "c", "d"})
    ASSERT_TRUE(put(name, {.kind = "offload", .every = 60}, alice));
  wall += 60'000;
  scheduler.clock().advance_time(60s);
  while (run_once())
    ASSERT_LE(std::ranges::count(all<queue_job>(), true, &queue_job::running), 2);
  EXPECT_EQ(events(event_kind::queue_done).size(), 4U);
}

TEST_F(job_service, keeps_users_to_their_own_jobs_and_deletes_them_with_their_owner) {
  EXPECT_EQ(put("mine", {.kind = "gc"}, alice).error().code, errc::forbidden);
  EXPECT_EQ(request(named<run_job_request>("gc"), alice).error().code, errc::not_found);
  EXPECT_EQ(request(named<remove_job_request>("gc")).error().code, errc::precondition);
  ASSERT_TRUE(put("mine", {.kind = "offload"}, alice) && put("other", {.kind = "gc"}));
  ASSERT_TRUE(request(named<run_job_request>("mine"), alice));
  ASSERT_EQ(history("mine").size(), 1U);
  const auto outcome = begin_request(service_ids::jobs, remove_owner_data{alice.owner});
  run();
  ASSERT_TRUE(*outcome && (*outcome)->ok());
  ASSERT_EQ(all<queue_job>().size(), 1U);
  EXPECT_EQ(all<queue_job>()[0].name, "other");
  EXPECT_TRUE(all<queue_run>().empty());
}

} // namespace
} // namespace weir::test

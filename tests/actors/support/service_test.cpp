// The frame of the services, with a service that does what the test says.
#include "actors/support/service/service.hpp"

#include "actors/health/shared_reading.hpp"
#include "tests/actors/support/service_fixture.hpp"

namespace weir::test {
namespace {

using namespace std::chrono_literals;

constexpr service_id sample_id{"sample"};

struct double_number {
  static constexpr auto service = sample_id;
  using response = int;
  int number = 0;
};

struct wait_forever {
  static constexpr auto service = sample_id;
  using response = nothing;
};

struct schedule_items {
  static constexpr auto service = sample_id;
  using response = nothing;
};

struct sample_service : service {
  sample_service() {
    serve(&sample_service::double_it);
    serve(&sample_service::wait);
    serve(&sample_service::schedule);
  }

  task<int> double_it(const request_context& c, const double_number& q) {
    callers.push_back(c.who.owner);
    WEIR_AWAIT(const int doubled, c.run_blocking(pool_lane::file, [q]() -> result<int> { return 2 * q.number; }));
    co_return doubled;
  }
  task<nothing> wait(const request_context& /* c */, const wait_forever& /* q */) { return on_wait(); }

  task<nothing> schedule(const request_context& /* c */, const schedule_items& /* q */) {
    mark_at("late", unix_ms{now().value + 7'200'000});
    mark_at("soon", unix_ms{now().value + 9'000});
    mark_at("soon", unix_ms{now().value + 5'000});
    mark_at("epoch", current_epoch() + epoch_delta{2});
    return nothing{};
  }

  task<nothing> reconcile(const std::string& key) override {
    passes.push_back(key);
    if (failures-- > 0)
      return fail(errc::io, "The disk is busy.");
    return nothing{};
  }

  std::vector<owner_id> callers;
  std::vector<std::string> passes;
  int failures = 0;
  task_promise<nothing> never;
  std::function<task<nothing>()> on_wait = [this] { return never.get_task(); };
};

struct service_frame : service_fixture {
  std::shared_ptr<sample_service> logic = std::make_shared<sample_service>();
  service_actor handle;

  void SetUp() override {
    start();
    const domain d{.commits = {gate, records, domain_tree.timer},
                   .ticker = domain_tree.ticker,
                   .world = {[this] { return unix_ms{wall}; }, {}, [](std::span<std::uint8_t>) {}},
                   .clock = domain_tree.clock,
                   .pool = domain_tree.pool,
                   .directory = domain_tree.directory};
    handle = service::spawn(sys, sample_id, d, {}, logic);
    domain_tree.directory->add(sample_id, handle);
    run();
  }
  void TearDown() override {
    stop(handle);
    service_fixture::TearDown();
  }

  void elapse(std::chrono::milliseconds time) {
    wall += time.count();
    advance(time);
  }
  service_status row() const { return domain_tree.directory->statuses().back(); }
};

TEST_F(service_frame, answers_a_typed_request_for_its_caller) {
  EXPECT_EQ(request(double_number{21}, {owner_id{"ann"}}).value_or(0), 42);
  EXPECT_EQ(logic->callers, std::vector{owner_id{"ann"}});
  EXPECT_EQ(row().answered_requests, 1U);
  const auto elsewhere = begin_request(service_id{"absent"}, double_number{1});
  run();
  EXPECT_EQ(elsewhere->value().error().code, errc::unsupported);
}

TEST_F(service_frame, a_reading_is_reused_only_if_it_is_slow_each_time) {
  int runs = 0;
  health::shared_reading reading{*logic, [&] {
                                   ++runs;
                                   return logic->delay(100ms);
                                 }};
  logic->on_wait = [&] { return reading.refresh({}); };
  for (const int expected : {1, 2, 3, 3}) {
    const auto outcome = begin_request(sample_id, wait_forever{});
    run();
    elapse(100ms);
    EXPECT_TRUE(outcome->has_value());
    EXPECT_EQ(runs, expected);
  }
  elapse(health::shared_reading::max_wait); // its timers refer to it
}

TEST_F(service_frame, fails_its_open_requests_when_it_exits) {
  const auto outcome = begin_request(sample_id, wait_forever{});
  run();
  EXPECT_EQ(row().open_requests, 1U);
  stop(handle);
  EXPECT_EQ(outcome->value().error().code, errc::outcome_unknown);
  EXPECT_FALSE(row().running);
}

TEST_F(service_frame, repeats_a_failed_pass_with_back_off_and_reports_it) {
  logic->failures = 2;
  const auto outcome = begin_request(sample_id, reconcile_key{"a"});
  run();
  EXPECT_EQ(outcome->value().error().code, errc::io);
  EXPECT_EQ(row().failing, 1U);
  EXPECT_NE(row().last_error.find("The disk is busy."), std::string::npos);
  elapse(1s);
  EXPECT_EQ(logic->passes.size(), 2U);
  elapse(1s);
  EXPECT_EQ(logic->passes.size(), 2U);
  elapse(1s);
  EXPECT_EQ(logic->passes.size(), 3U);
  EXPECT_EQ(row().failing, 0U);
}

TEST_F(service_frame, begins_a_pass_at_the_earliest_due_time) {
  ASSERT_TRUE(request(schedule_items{}));
  elapse(4s);
  pass(epoch_delta{1});
  EXPECT_TRUE(logic->passes.empty());
  elapse(1s);
  pass(epoch_delta{1});
  EXPECT_EQ(logic->passes, (std::vector<std::string>{"soon", "epoch"}));
  elapse(1h);
  EXPECT_EQ(logic->passes.size(), 2U);
  elapse(1h);
  EXPECT_EQ(logic->passes, (std::vector<std::string>{"soon", "epoch", "late"}));
}

TEST_F(service_frame, begins_the_scheduled_passes_when_the_clock_was_set_back) {
  ASSERT_TRUE(request(schedule_items{}));
  wall -= std::chrono::milliseconds{24h}.count();
  elapse(5s);
  EXPECT_EQ(logic->passes, (std::vector<std::string>{"soon", "late"}));
}

TEST(retry_schedule, doubles_with_jitter_until_a_limit) {
  retry_schedule retries{{.first = 1s, .max = 4s, .attempts = 5}, 1};
  for (const auto full : {1000ms, 2000ms, 4000ms, 4000ms}) {
    const auto wait = retries.next().value_or(0ms);
    EXPECT_GE(wait, full * 3 / 4);
    EXPECT_LE(wait, full);
  }
  EXPECT_FALSE(retries.next());
  retries.reset();
  EXPECT_EQ(retries.next(1min), 1min);
  EXPECT_FALSE((retry_schedule{{.deadline = 1h}}.next(2h)));
}

} // namespace
} // namespace weir::test

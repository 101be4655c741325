#include "actors/support/actor_health.hpp"

#include "tests/support/log_lines.hpp"

#include <gtest/gtest.h>

namespace weir::test {
namespace {

struct health_of_an_actor : testing::Test {
  log_lines log;
  unix_ms now{1'000'000};
  actor_health health{"worker", [this] { return now; }};
  const error broken = fail(errc::io, "The disk is broken.");
};

TEST_F(health_of_an_actor, a_failure_counts_until_the_same_work_succeeds) {
  health.report("cannot read", broken);
  health.report("cannot write", {});
  EXPECT_EQ(health.summarize().failing, 1U);
  health.report("cannot read", {});
  EXPECT_EQ(health.summarize().failing, 0U);
  EXPECT_EQ(health.summarize().last_error, "cannot read: " + to_string(broken));
  EXPECT_EQ(health.summarize().last_error_time, now);
}

TEST_F(health_of_an_actor, failures_are_bounded_and_expire_unless_they_repeat) {
  for (std::size_t i = 0; i < 2 * actor_health::max_failures; ++i)
    health.report(std::to_string(i), broken);
  now.value += actor_health::failure_lifetime.count() - 1;
  health.report("7", broken);
  EXPECT_EQ(health.summarize().failing, actor_health::max_failures);
  ++now.value;
  EXPECT_EQ(health.summarize().failing, 1U);
}

TEST_F(health_of_an_actor, a_shutdown_and_the_error_of_a_caller_are_no_failures) {
  health.log_error("job 1 failed", broken);
  health.report("cannot read", fail(errc::shutting_down));
  EXPECT_EQ(health.summarize().failing, 0U);
  EXPECT_TRUE(health.summarize().last_error.starts_with("job 1 failed"));
}

TEST_F(health_of_an_actor, an_error_that_repeats_is_logged_once_a_minute) {
  health.report("cannot read", broken);
  const auto once = log.text();
  EXPECT_NE(once.find("worker: cannot read"), std::string::npos);
  health.report("cannot read", broken);
  EXPECT_EQ(log.text(), once);
  now.value += 60'000;
  health.report("cannot read", broken);
  EXPECT_NE(log.text(), once);
}

TEST_F(health_of_an_actor, a_late_exit_does_not_hide_the_next_incarnation) {
  health.on_start();
  health.on_start();
  health.set_queued(3);
  health.on_exit();
  EXPECT_TRUE(health.summarize().running);
  EXPECT_EQ(health.summarize().queued, 3U);
  health.on_exit();
  EXPECT_FALSE(health.summarize().running);
  EXPECT_EQ(health.summarize().queued, 0U);
}

} // namespace
} // namespace weir::test

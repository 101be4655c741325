#include "adapters/loop/stall_watchdog.hpp"

#include "adapters/loop/uv_loop.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>

namespace weir::loop {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

struct watched_loop : testing::Test {
  std::vector<std::string> run_checks(unsigned count) {
    std::vector<std::string> all;
    for (unsigned i = 0; i < count; ++i)
      std::ranges::move(watchdog.check(), std::back_inserter(all));
    return all;
  }
  std::vector<std::string> stall_for(unsigned checks) {
    is_blocked = true;
    auto warnings = run_checks(checks + 1);
    is_blocked = false;
    watch.answer();
    return warnings;
  }

  stall_watchdog watchdog;
  bool is_blocked = false;
  stall_watch watch{"test", [this] { is_blocked ? void() : watch.answer(); }, watchdog};
};

TEST_F(watched_loop, a_loop_that_answers_within_a_second_is_not_reported) {
  EXPECT_THAT(run_checks(10), IsEmpty());
  EXPECT_THAT(stall_for(1), IsEmpty());
  EXPECT_THAT(stall_for(1), IsEmpty());
}

TEST_F(watched_loop, a_stall_is_reported_while_it_lasts_and_again_each_minute) {
  EXPECT_THAT(stall_for(125), ElementsAre("the event loop 'test' has been blocked for 1000 ms",
                                          "the event loop 'test' has been blocked for 61000 ms"));
}

TEST_F(watched_loop, further_stalls_within_a_minute_are_counted_in_the_next_warning) {
  EXPECT_EQ(stall_for(2).size(), 1U);
  EXPECT_THAT(stall_for(2), IsEmpty());
  EXPECT_THAT(stall_for(5), IsEmpty());
  EXPECT_THAT(run_checks(stall_watchdog::report_checks), IsEmpty());
  EXPECT_THAT(stall_for(2), ElementsAre(HasSubstr("other stalls since the last warning: 2")));
}

TEST(stall_watchdog, a_libuv_loop_is_reported_only_while_a_task_blocks_it) {
  auto& watchdog = stall_watchdog::of_process();
  const auto names_the_loop = Contains(HasSubstr("'blocked-by-test'"));
  uv_loop loop{"blocked-by-test"};
  loop.start();
  for (int i = 0; i < 5; ++i) {
    EXPECT_THAT(watchdog.check(), Not(names_the_loop));
    loop.run([] {});
  }
  std::promise<void> entered, release;
  loop.post([&] {
    entered.set_value();
    release.get_future().wait();
  });
  entered.get_future().wait();
  for (unsigned i = 0; i < stall_watchdog::stall_checks; ++i)
    EXPECT_THAT(watchdog.check(), Not(names_the_loop));
  EXPECT_THAT(watchdog.check(), names_the_loop);
  release.set_value();
  loop.stop();
  for (unsigned i = 0; i < 2 * stall_watchdog::report_checks; ++i)
    EXPECT_THAT(watchdog.check(), Not(names_the_loop));
}

} // namespace
} // namespace weir::loop

#include "actors/support/service/blocking_pool.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>

#include <gtest/gtest.h>

#include <future>

namespace weir::test {
namespace {

struct pool_with_threads : ::testing::Test {
  caf::actor_system_config config;
  caf::actor_system sys{config};
  blocking_pool pool{true};
  std::promise<void> release;
  std::shared_future<void> released = release.get_future().share();

  /// Returns when the job has been submitted. A slow job ends after `release`.
  std::future<errc> submit(blocking_job job, bool slow) {
    const auto ended = std::make_shared<std::promise<errc>>();
    const auto submitted = std::make_shared<std::promise<void>>();
    sys.spawn([this, job = std::move(job), slow, ended, submitted](caf::event_based_actor* self) {
      auto work = [slow, gate = released] {
        if (slow)
          gate.wait();
        return status{};
      };
      pool.run(self, job, work).then([ended](const result<nothing>& r) {
        ended->set_value(r ? errc::none : r.error().code);
      });
      submitted->set_value();
    });
    submitted->get_future().wait();
    return ended->get_future();
  }

  void TearDown() override { pool.stop(); }
};

TEST_F(pool_with_threads, slow_reads_of_one_owner_do_not_delay_another) {
  std::vector<std::future<errc>> slow(20);
  for (auto& job : slow)
    job = submit({pool_lane::read, owner_id{"ann"}}, true);
  EXPECT_EQ(submit({pool_lane::read, owner_id{"bob"}}, false).get(), errc::none);
  EXPECT_GE(pool.load().front().waiting, 16U);
  release.set_value();
  for (auto& job : slow)
    EXPECT_EQ(job.get(), errc::none);
}

TEST_F(pool_with_threads, an_owner_at_its_limit_blocks_neither_another_owner_nor_another_lane) {
  const owner_id busy{"busy"};
  std::vector<std::future<errc>> slow(513);
  for (auto& job : slow)
    job = submit({pool_lane::history, busy}, true);
  auto last = submit({pool_lane::history, busy}, true);
  EXPECT_EQ(submit({pool_lane::history, owner_id{"other"}}, false).get(), errc::none);
  EXPECT_EQ(submit({pool_lane::read, busy}, false).get(), errc::none);
  release.set_value();
  EXPECT_TRUE(slow.back().get() == errc::overloaded || last.get() == errc::overloaded);
}

TEST_F(pool_with_threads, refuses_jobs_beyond_the_limit_and_after_the_stop) {
  std::vector<std::future<errc>> slow(pool.load().at(static_cast<std::size_t>(pool_lane::password)).max_waiting + 1);
  for (auto& job : slow)
    job = submit({pool_lane::password}, true);
  // The first job may not have left the queue yet, so one of the last two is refused.
  auto last = submit({pool_lane::password}, true);
  release.set_value();
  EXPECT_TRUE(slow.back().get() == errc::overloaded || last.get() == errc::overloaded);
  pool.stop();
  EXPECT_EQ(submit({pool_lane::file}, false).get(), errc::shutting_down);
}

} // namespace
} // namespace weir::test

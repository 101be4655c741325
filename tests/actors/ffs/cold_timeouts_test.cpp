#include "actors/ffs/jobs/cold_timeouts.hpp"

#include <gtest/gtest.h>

namespace weir::ffs {
namespace {

struct cold_timeouts : ::testing::Test {
  cold_timeouts() {
    wish.started = epoch{50};
    wish.config.accept_timeout = 10;
    wish.config.publish_timeout = 20;
    wish.config.seal_timeout = 30;
  }
  /// Of a deal that came into the state at epoch 100.
  bool overdue(deal_state state, std::int64_t now) const {
    deal d;
    d.provider = address::from_id(1000);
    d.state = state;
    d.life.push_back({static_cast<std::uint8_t>(state), epoch{100}, {}});
    return deal_overdue(d, wish, epoch{now}).has_value();
  }
  cold_store wish;
};

TEST_F(cold_timeouts, each_state_has_its_own) {
  using enum deal_state;
  for (auto [state, end] : {std::pair{intended, 110}, {proposed, 120}, {published, 130}}) {
    EXPECT_FALSE(overdue(state, end - 1)) << to_string(state);
    EXPECT_TRUE(overdue(state, end)) << to_string(state);
  }
  EXPECT_FALSE(overdue(activated, 100'000));
}

TEST_F(cold_timeouts, a_later_job_waits_as_long_again) {
  wish.started = epoch{500};
  EXPECT_FALSE(overdue(deal_state::published, 529));
  EXPECT_TRUE(overdue(deal_state::published, 530));
}

TEST_F(cold_timeouts, zero_is_none) {
  wish.config.seal_timeout = 0;
  EXPECT_FALSE(overdue(deal_state::published, 100'000));
}

} // namespace
} // namespace weir::ffs

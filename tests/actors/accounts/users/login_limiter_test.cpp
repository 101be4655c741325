#include "actors/accounts/users/login_limiter.hpp"

#include <gtest/gtest.h>

namespace weir::accounts {
namespace {

TEST(login_limiter, allows_five_failures_and_then_one_a_minute) {
  login_limiter limiter;
  for (int i = 0; i < 5; ++i)
    EXPECT_TRUE(limiter.begin("a", "alice", unix_ms{0}));
  const auto refused = limiter.begin("a", "alice", unix_ms{1000});
  EXPECT_EQ(refused.error().code, errc::rate_limited);
  EXPECT_EQ(refused.error().limit, "59");
  EXPECT_TRUE(limiter.begin("b", "alice", unix_ms{1000})) << "one client does not lock the user out";
  EXPECT_TRUE(limiter.begin("a", "alice", unix_ms{60'000}));
  EXPECT_FALSE(limiter.begin("a", "alice", unix_ms{60'000}));
}

TEST(login_limiter, does_not_count_successes) {
  login_limiter limiter;
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(limiter.begin_request("a", unix_ms{0}));
    ASSERT_TRUE(limiter.begin("a", "alice", unix_ms{0}));
    limiter.refund("a", "alice");
  }
}

TEST(login_limiter, limits_one_address_over_all_names_and_one_name_over_all_addresses) {
  login_limiter limiter;
  for (int i = 0; i < 50; ++i) {
    ASSERT_TRUE(limiter.begin_request("a", unix_ms{0}));
    ASSERT_TRUE(limiter.begin(std::to_string(i), "alice", unix_ms{0}));
  }
  EXPECT_FALSE(limiter.begin_request("a", unix_ms{0}));
  EXPECT_TRUE(limiter.begin_request("b", unix_ms{0}));
  EXPECT_FALSE(limiter.begin("b", "alice", unix_ms{0}));
  EXPECT_TRUE(limiter.begin("b", "bob", unix_ms{0}));
}

} // namespace
} // namespace weir::accounts

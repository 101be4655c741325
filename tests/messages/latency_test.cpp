#include "messages/support/latency.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir {

TEST(latency_histogram, counts_cumulatively_with_inclusive_bounds) {
  using namespace std::chrono_literals;
  latency_histogram h;
  h.observe(1ms);
  h.observe(1001us);
  h.observe(2min);
  const auto totals = h.snapshot();
  EXPECT_THAT(totals.at_most, testing::ElementsAre(0, 0, 1, 2, 2, 2, 2, 2, 2, 2, 2, 2));
  EXPECT_EQ(totals.count, 3U);
  EXPECT_DOUBLE_EQ(totals.seconds, 120.002001);
}

} // namespace weir

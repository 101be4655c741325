#include "messages/types/times.hpp"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(times, are_read_as_they_are_printed) {
  constexpr std::int64_t now = 1'797'839'222'000;
  EXPECT_EQ(*parse_time(time_text(now / 1000), 0), now);
  EXPECT_EQ(*parse_time("2026-12-21", 0), 1'797'811'200'000);
  EXPECT_EQ(*parse_time("1797839222906", 0), 1'797'839'222'906) << "`updated` of a record";
  EXPECT_EQ(*parse_time("2h", now), now - 2 * 3600 * 1000);
  for (const char* wrong : {"", "soon", "2026-13-41", "2026-12-21 and more", "-5"})
    EXPECT_EQ(parse_time(wrong, now).error().code, errc::usage) << wrong;
}

} // namespace
} // namespace weir::cli

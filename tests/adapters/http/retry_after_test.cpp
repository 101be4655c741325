#include "adapters/http/retry_after.hpp"

#include <gtest/gtest.h>

namespace weir::http {
namespace {

TEST(retry_after, is_a_number_of_seconds_or_a_date) {
  constexpr std::int64_t now = 784111777 - 90, max = 1000;
  const std::pair<const char*, std::int64_t> rows[] = {{"120", 120},
                                                       {"Sun, 06 Nov 1994 08:49:37 GMT", 90},
                                                       {"Sunday, 06-Nov-94 08:49:37 GMT", 90},
                                                       {"Sun Nov  6 08:49:37 1994", 90},
                                                       {"Sat, 05 Nov 1994 08:49:37 GMT", 0},
                                                       {"99999999999999999999999", max},
                                                       {"-5", 0},
                                                       {"soon", 0},
                                                       {"", 0}};
  for (const auto& [value, seconds] : rows)
    EXPECT_EQ(retry_after_seconds(value, now, max), seconds) << value;
}

} // namespace
} // namespace weir::http

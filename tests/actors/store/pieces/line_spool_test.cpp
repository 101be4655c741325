#include "actors/store/pieces/line_spool.hpp"

#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::test {
namespace {

TEST(spooled_lines, any_range_comes_back_from_the_file_and_from_memory) {
  const temp_dir dir;
  line_spool spool{dir / "spool"};
  std::vector<std::string> lines;
  std::vector<std::uint64_t> starts{0};
  for (const auto size : {0U, 700'000U, 5U, 700'000U, 1'500'000U, 9U, 300U}) {
    lines.emplace_back(size, static_cast<char>('a' + lines.size())).push_back('\n');
    ASSERT_TRUE(spool.append(lines.back()));
    starts.push_back(spool.size());
  }
  EXPECT_FALSE(std::filesystem::exists(dir / "spool"));
  for (std::size_t first = 0; first < starts.size(); ++first)
    for (auto last = first; last < starts.size(); ++last) {
      auto next = first;
      ASSERT_TRUE(spool.each_line(starts[first], starts[last], [&](std::string_view line) {
        EXPECT_TRUE(line == lines.at(next++));
        return status{};
      }));
      EXPECT_EQ(next, last);
    }
}

} // namespace
} // namespace weir::test

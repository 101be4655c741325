#include "storage/records/prefix_scan.hpp"

#include <gtest/gtest.h>

#include <random>
#include <set>

namespace weir::records {
namespace {

struct prefixed_table {
  std::set<std::string> keys;
  std::string damaged;
  std::size_t seeks = 0, steps = 0;

  /// Each number has up to three keys.
  explicit prefixed_table(unsigned numbers) {
    std::mt19937 random{numbers};
    for (unsigned i = 0; i < numbers; ++i)
      for (auto left = random() % 4; left > 0; --left)
        keys.insert(encode_prefix(i, left));
  }

  status scan(const scan_range& range, const std::function<bool(std::string_view)>& visit) {
    ++seeks;
    for (auto at = keys.upper_bound(std::max(range.prefix, range.after));
         at != keys.end() && at->starts_with(range.prefix); ++at, ++steps) {
      if (*at == damaged)
        return fail(errc::corrupt);
      if (!visit(*at))
        break;
    }
    return {};
  }

  result<std::vector<std::string>> read(std::size_t count, std::size_t stride, scan_step step, std::string after = {}) {
    std::vector<std::string> found;
    const auto prefix = [stride](std::size_t i) { return encode_prefix(i * stride); };
    WEIR_CHECK(scan_prefixes(std::bind_front(&prefixed_table::scan, this), {count, prefix, true, std::move(after)},
                             [&](std::size_t i, std::string_view key) {
                               EXPECT_TRUE(key.starts_with(prefix(i)));
                               found.emplace_back(key);
                               return step;
                             }));
    return found;
  }
};

TEST(prefix_scan, gives_the_keys_of_separate_scans_at_any_density) {
  prefixed_table table{5000};
  for (const std::size_t stride : {1, 7, 30, 33, 200})
    for (const auto step : {scan_step::next_key, scan_step::next_prefix}) {
      std::vector<std::string> expected;
      for (std::size_t i = 0; i < 300; ++i)
        ASSERT_TRUE(table.scan({encode_prefix(i * stride), {}}, [&](std::string_view key) {
          expected.emplace_back(key);
          return step == scan_step::next_key;
        }));
      EXPECT_EQ(*table.read(300, stride, step), expected);
    }
}

TEST(prefix_scan, steps_between_near_prefixes_and_seeks_distant_ones) {
  prefixed_table table{20'000};
  ASSERT_TRUE(table.read(1000, 5, scan_step::next_key));
  EXPECT_EQ(table.seeks, 1U);
  table.steps = 0;
  ASSERT_TRUE(table.read(200, 100, scan_step::next_key));
  EXPECT_LT(table.steps, 1000U);
}

TEST(prefix_scan, stops_and_resumes) {
  prefixed_table table{100};
  const auto all = *table.read(50, 2, scan_step::next_key);
  for (std::size_t i = 1; i < all.size(); ++i)
    EXPECT_EQ(*table.read(50, 2, scan_step::stop, all[i - 1]), std::vector{all[i]});
}

TEST(prefix_scan, fails_only_for_damage_under_its_prefixes) {
  prefixed_table table{100};
  const auto all = *table.read(50, 2, scan_step::next_key);
  for (const auto& key : table.keys) {
    table.damaged = key;
    const auto found = table.read(50, 2, scan_step::next_key);
    EXPECT_EQ(found.ok(), std::ranges::count(all, key) == 0);
    EXPECT_EQ(found.value_or(all), all);
  }
}

} // namespace
} // namespace weir::records

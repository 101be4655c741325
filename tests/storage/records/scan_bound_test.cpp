// Scans next to deleted rows: they return the same rows, and do not pay for the rows beyond their prefix.
#include "tests/storage/records/store_fixture.hpp"

#include <algorithm>
#include <array>
#include <ctime>
#include <map>
#include <random>

namespace weir::records {
namespace {

struct scan_bound_test : test::store_test {
  static constexpr int rows = 4000;

  static std::string prefix_of(int number) { return std::to_string(100'000 + number) + "/"; }

  void write_all(const std::optional<std::string>& value) {
    transaction shared;
    std::vector<local_mutation> local;
    for (int i = 0; i < rows; ++i) {
      shared.mutations.push_back({table, prefix_of(i) + "row", value});
      local.push_back({"rows", prefix_of(i) + "row", value});
    }
    ASSERT_EQ(commit(std::move(shared)), errc::none);
    ASSERT_TRUE(store->local_write(local, durability::lazy));
  }

  /// Calls `scan` for each row number, and returns the median CPU time of a hundred calls. A sum would also
  /// count the moments in which the machine stalls or another thread works.
  static std::clock_t typical_cost(const auto& scan) {
    constexpr int stretch = 100;
    std::array<std::clock_t, rows / stretch> costs{};
    for (int row = 0; auto& cost : costs) {
      const auto begin = std::clock();
      for (int i = 0; i < stretch; ++i)
        scan(row++);
      cost = std::clock() - begin;
    }
    std::ranges::sort(costs);
    return costs[costs.size() / 2];
  }

  /// Scans each prefix, in a shared and in a local table.
  std::clock_t cost_of_scans(int expected_rows) {
    int found = 0;
    auto count = [&](auto&&...) { return ++found > 0; };
    const auto cost = typical_cost([&](int i) {
      EXPECT_TRUE(store->snapshot()->scan_raw(table, {prefix_of(i), {}}, count));
      EXPECT_TRUE(store->local_scan("rows", {prefix_of(i), {}}, count));
    });
    EXPECT_EQ(found, 2 * expected_rows);
    return cost;
  }
};

TEST_F(scan_bound_test, deleted_rows_beyond_the_prefix_cost_nothing) {
  write_all("value");
  const auto live = cost_of_scans(rows);
  write_all(std::nullopt);
  EXPECT_LT(cost_of_scans(0), 5 * live) << "deleted in memory";
  reopen();
  EXPECT_LT(cost_of_scans(0), 5 * live) << "deleted in a table file";
}

TEST_F(scan_bound_test, later_writes_to_the_next_table_cost_an_old_snapshot_nothing) {
  const auto old = store->snapshot();
  const auto cost = [&old] { return typical_cost([&old](int i) { EXPECT_EQ(all(*old, {prefix_of(i), {}}), ""); }); };
  const auto before = cost();
  const auto write = test::change({test::put("totals", "1", table_id::bucket_contents)});
  ASSERT_TRUE(store->commit_group(std::vector(rows, write), {}).back());
  EXPECT_LT(cost(), 10 * before);
}

TEST_F(scan_bound_test, a_past_view_does_not_skip_later_history_again_for_each_scan) {
  write_all("old");
  const auto idle = *store->view_at(store->head()), overtaken = *store->view_at(store->head());
  const auto cost = [](const reader& view) {
    return typical_cost([&view](int i) {
      const auto prefix = prefix_of((rows - 1 - i) * 1237 % rows);
      EXPECT_EQ(all(view, {prefix, {}}), prefix + "row=old");
    });
  };
  const auto before = cost(*idle);
  for (const char* value : {"new", "newer", "newest"})
    write_all(value);
  EXPECT_LT(cost(*overtaken), 10 * before);
}

TEST_F(scan_bound_test, repeated_scans_of_a_past_view_match_a_snapshot_of_that_time) {
  std::mt19937 dice{11}; // NOLINT(bugprone-random-generator-seed): reproducible
  const auto any_key = [&](std::size_t size) {
    std::string key;
    while (key.size() < size)
      key += "\0a\xff"[dice() % 3];
    return key;
  };
  const auto change_rows = [&](int count) {
    for (int i = 0; i < count; ++i) {
      const auto key = any_key(1 + dice() % 4);
      const auto row = dice() % 3 != 0 ? test::put(key, std::to_string(dice())) : test::erase(key);
      EXPECT_EQ(commit(test::change({row})), errc::none);
    }
  };
  for (int round = 0; round < 10; ++round) {
    change_rows(10);
    const auto expected = store->snapshot();
    change_rows(10);
    const auto view = *store->view_at(expected->at());
    change_rows(10);
    for (int scan = 0; scan < 500; ++scan) {
      const scan_range range{any_key(dice() % 5), any_key(dice() % 4)};
      ASSERT_EQ(all(*view, range), all(*expected, range)) << "round " << round << ", scan " << scan;
    }
  }
}

TEST_F(scan_bound_test, scans_return_exactly_the_live_rows) {
  std::mt19937 dice{7}; // NOLINT(bugprone-random-generator-seed): reproducible
  std::map<std::string, std::string> model;
  auto any_key = [&](std::size_t size) {
    std::string key;
    while (key.size() < size)
      key += "ab\xff"[dice() % 3];
    return key;
  };
  for (int step = 0; step < 600; ++step) {
    const auto key = any_key(1 + dice() % 4);
    const bool puts = dice() % 2 == 0;
    puts ? void(model[key] = std::to_string(step)) : void(model.erase(key));
    ASSERT_EQ(commit(test::change({puts ? test::put(key, model[key]) : test::erase(key)})), errc::none);
    if (step % 100 == 99)
      reopen();
    const scan_range range{any_key(dice() % 4), any_key(dice() % 4)};
    std::string expected;
    for (const auto& [name, value] : model)
      if (name.starts_with(range.prefix) && name > range.after)
        expected.append(expected.empty() ? "" : " ").append(name).append("=").append(value);
    ASSERT_EQ(all(*store->snapshot(), range), expected) << "step " << step;
  }
}

} // namespace
} // namespace weir::records

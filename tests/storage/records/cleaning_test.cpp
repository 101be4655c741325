// What was erased leaves the disk, and what has nothing to do with it stays where it lies.
#include "tests/storage/records/store_fixture.hpp"

#include <fstream>
#include <random>
#include <set>

namespace weir::records {
namespace {

using test::change;
using test::erase;
using test::put;

struct cleaning_test : test::store_test {
  static constexpr auto logs = bucket_contents::id; // an index: a check does not look for records in it
  std::mt19937_64 dice{7};

  void SetUp() override {
    store_options small;
    small.write_buffer = 256 << 10; // many tables
    reopen(small);
  }
  static std::string key_of(const std::string& owner, int i) {
    return encode_key(std::tuple<std::string, std::uint64_t>{owner, static_cast<std::uint64_t>(i)});
  }
  /// Some MiB of an owner; every second record is written twice.
  void write(const std::string& owner, int count) {
    for (int from = 0; from < count; from += 100) {
      std::vector<mutation> some;
      for (int i = from; i < from + 100; ++i) {
        std::string value = owner + "'s secret";
        while (value.size() < 1000)
          value.append(std::to_string(dice()));
        some.push_back(put(key_of(owner, i / 2 * 2), std::move(value), logs));
      }
      ASSERT_EQ(commit(change(std::move(some))), errc::none);
    }
  }
  void drop(const std::string& owner, int count) {
    std::vector<mutation> all;
    for (int i = 0; i < count; i += 2)
      all.push_back(erase(key_of(owner, i), logs));
    ASSERT_EQ(commit(change(std::move(all))), errc::none);
    auto named = [&](const mutation& m) { return m.key.starts_with(encode_prefix(owner)); };
    for (revision at; at != store->head();)
      at = *store->erase_from_history(
          named, [](const event&) { return false; }, at);
  }
  int compact() {
    for (int steps = 1;; ++steps) {
      auto done = store->compact();
      if (done)
        return steps;
      EXPECT_EQ(done.error().code, errc::timeout) << to_string(done.error());
      if (done.error().code != errc::timeout || steps == 1000)
        return -1;
    }
  }
  std::set<std::string> tables() const {
    std::set<std::string> names;
    for (auto& file : std::filesystem::directory_iterator{dir / "records"})
      if (file.path().extension() == ".ldb")
        names.insert(file.path().filename().string());
    return names;
  }
  void expect_gone(const std::string& owner) {
    for (auto& file : std::filesystem::recursive_directory_iterator{dir / "records"}) {
      if (!file.is_regular_file())
        continue;
      std::ifstream in{file.path(), std::ios::binary};
      std::string bytes{std::istreambuf_iterator<char>{in}, {}};
      EXPECT_EQ(bytes.find(owner + "'s secret"), std::string::npos) << file.path();
    }
  }
  std::size_t count_of(const std::string& owner) {
    std::size_t count = 0;
    EXPECT_TRUE(store->snapshot()->scan_raw(logs, {encode_prefix(owner), {}}, [&](auto, auto, auto) {
      ++count;
      return true;
    }));
    return count;
  }
};

TEST_F(cleaning_test, takes_only_the_ranges_that_had_it) {
  write("ann", 8000);
  write("bob", 2000);
  write("eve", 16000);     // her last table also has the counts, which are always cleaned
  ASSERT_GT(compact(), 0); // otherwise a new table with her last rows overlaps all others
  {
    auto reader = store->snapshot(); // what it sees is not dropped when tables are written
    drop("bob", 2000);
  }
  const auto before = tables();
  EXPECT_GT(compact(), 0);
  expect_gone("bob");
  const auto after = tables();
  const auto same = std::ranges::count_if(before, [&](const auto& name) { return after.contains(name); });
  EXPECT_GT(same, 0) << "of " << before.size();
  EXPECT_EQ(count_of("ann") + count_of("eve"), 12000u);
  EXPECT_TRUE(store->check()->empty());
}

TEST_F(cleaning_test, deleted_local_rows_give_their_space_back) {
  std::vector<local_mutation> rows(6000, {"uploads", {}, "bob's secret"});
  for (auto& row : rows)
    row.key = std::to_string(dice());
  ASSERT_TRUE(store->local_write(rows, durability::lazy));
  for (auto& row : rows)
    row.value.reset();
  ASSERT_TRUE(store->local_write(rows, durability::lazy));
  store.reset();
  expect_gone("bob");
}

TEST_F(cleaning_test, the_lookups_of_a_start_rewrite_no_table) {
  for (const auto* owner : {"ann", "eve"}) {
    write(owner, 100);
    reopen();
  }
  const auto before = tables();
  for (int i = 0; i < 20'000; ++i)
    ASSERT_TRUE(*store->snapshot()->find_raw(logs, key_of("ann", 0)));
  EXPECT_EQ(tables(), before);
}

TEST_F(cleaning_test, goes_on_after_a_stop) {
  write("ann", 6000);
  write("bob", 2000);
  drop("bob", 2000);
  reopen(); // before anything was compacted, and nobody names it again
  EXPECT_GT(compact(), 0);
  expect_gone("bob");
  EXPECT_EQ(count_of("ann"), 3000u);
}

} // namespace
} // namespace weir::records

// What a power cut leaves of the journal, cut at every step; and the journal of
// a store of which nothing else is left.
#include "storage/records/journal/journal.hpp"
#include "tests/storage/records/store_fixture.hpp"
#include "tests/support/faulty_file_system.hpp"

#include <fstream>

namespace weir::records {
namespace {

using test::change;
using test::faulty_file_system;
using test::put;
using test::store_test;

/// Commits groups of different sizes; the numbers of those that were answered well.
std::vector<int> commit_some(record_store& store) {
  std::vector<int> answered;
  for (int i = 0; i < 6; ++i) {
    std::vector<transaction> group;
    for (int n = 0; n <= i % 3; ++n)
      group.push_back(change({put("k" + std::to_string(i) + std::to_string(n), std::string(300 + 2000 * n, 'v'))}));
    auto good = true;
    for (auto& answer : store.commit_group(std::move(group), unix_ms{i}))
      good = good && answer;
    if (good)
      answered.push_back(i);
  }
  return answered;
}

std::size_t steps_of_a_run(store_options options) {
  test::temp_dir folder;
  faulty_file_system disk{folder.path()};
  file_system_scope use{disk};
  EXPECT_EQ(commit_some(**record_store::open(folder / "records", options)).size(), 6u);
  return disk.steps();
}

struct power_loss_of_records : store_test {};

TEST_F(power_loss_of_records, at_every_step) {
  store_options small;
  small.journal_file = 5000;
  const auto steps = steps_of_a_run(small);
  ASSERT_GT(steps, 15u);
  for (std::size_t at = 1; at <= steps; ++at) {
    test::temp_dir folder;
    std::filesystem::create_directory(folder / "records"); // as the data folder does, durably
    faulty_file_system disk{folder.path()};
    disk.lose_power_at(at);
    std::vector<int> answered;
    {
      file_system_scope use{disk};
      if (auto opened = record_store::open(folder / "records", small))
        answered = commit_some(**opened);
    }
    for (unsigned seed = 1; seed <= 3; ++seed) {
      test::temp_dir after;
      disk.survivors(after.path(), seed + static_cast<unsigned>(at) * 10, "local");
      // Of the records' own tables nothing is left: all is written again.
      std::error_code code;
      for (auto& file : std::filesystem::directory_iterator{after / "records", code})
        if (file.is_regular_file())
          std::filesystem::remove(file.path());
      auto where = "step " + std::to_string(at) + ", seed " + std::to_string(seed);
      auto opened = record_store::open(after / "records", small);
      ASSERT_TRUE(opened) << where << ": " << to_string(opened.error());
      for (int i : answered)
        for (int n = 0; n <= i % 3; ++n)
          EXPECT_EQ(value(*(*opened)->snapshot(), "k" + std::to_string(i) + std::to_string(n)).size(),
                    static_cast<std::size_t>(300 + 2000 * n))
              << where;
      EXPECT_TRUE((*opened)->check()->empty()) << where;
      EXPECT_EQ((*opened)->read_log(revision{0})->size(), (*opened)->head().value) << where;
      EXPECT_TRUE((*opened)->commit(change({put("after", "x")}), unix_ms{9})) << where;
    }
  }
}

struct damaged_journal : store_test {
  std::filesystem::path file() const { return dir / "records/journal/00000000000000000001.journal"; }
  void flip(std::size_t at) const {
    std::fstream io{file(), std::ios::binary | std::ios::in | std::ios::out};
    io.seekg(static_cast<std::streamoff>(at));
    auto byte = static_cast<char>(io.get() ^ 1);
    io.seekp(static_cast<std::streamoff>(at));
    io.put(byte);
  }
};

TEST_F(damaged_journal, every_byte_of_it_is_missed) {
  for (int i = 0; i < 4; ++i)
    commit(change({put("k" + std::to_string(i), "v")}));
  store.reset();
  const auto size = std::filesystem::file_size(file());
  for (std::size_t at = 0; at < size; ++at) {
    flip(at);
    auto log = journal::open(dir / "records/journal", revision{4}, 1 << 20);
    ASSERT_TRUE(log) << at << ": " << to_string(log.error());
    EXPECT_EQ((*log)->last(), revision{4}) << at;
    auto read = (*log)->each(revision{0}, [](const journal_entry&) { return true; });
    ASSERT_FALSE(read) << at;
    EXPECT_EQ(read.error().code, errc::corrupt) << at;
    flip(at);
  }
  reopen();
  EXPECT_TRUE(store->check()->empty());
}

TEST_F(damaged_journal, a_store_without_its_journal_is_refused) {
  commit(change({put("a", "1")}));
  store.reset();
  std::filesystem::remove_all(dir / "records/journal");
  auto opened = record_store::open(dir / "records");
  ASSERT_FALSE(opened);
  EXPECT_EQ(opened.error().code, errc::corrupt);
}

} // namespace
} // namespace weir::records

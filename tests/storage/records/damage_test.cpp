// Flipped bytes, kills between any two steps, and a full disk.
#include "storage/records/leveldb/local_mark.hpp"
#include "storage/support/crash_point.hpp"
#include "tests/storage/records/store_fixture.hpp"
#include "tests/support/file_faults.hpp"
#include "tests/support/full_disk.hpp"

#include <csignal>
#include <fstream>

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/wait.h>
#include <unistd.h>

namespace weir::records {
namespace {

using test::change;
using test::full_disk;
using test::put;
using test::store_test;

struct damage_test : store_test {
  /// Fills table blocks on both sides of the tests' records, because the store does not open if it cannot read its own
  /// rows.
  static transaction padded(std::vector<mutation> mutations) {
    for (const char* key : {"!", "~"})
      mutations.push_back(put(key, std::string(5000, '-')));
    return change(std::move(mutations));
  }

  /// Flips one bit of every occurrence of `text` in the store's files.
  int flip(const std::string& text, std::size_t at = 0) {
    store.reset();
    { auto tables = record_store::open(dir / "records"); } // what a log held is in tables now
    int flipped = 0;
    for (auto& file : std::filesystem::recursive_directory_iterator{dir / "records"}) {
      if (file.path().extension() != ".ldb" && file.path().extension() != ".journal")
        continue;
      std::fstream io{file.path(), std::ios::binary | std::ios::in | std::ios::out};
      std::string all{std::istreambuf_iterator<char>{io}, {}};
      for (auto found = all.find(text); found != all.npos; found = all.find(text, found + 1), ++flipped) {
        io.clear();
        io.seekp(static_cast<std::streamoff>(found + at));
        io.put(static_cast<char>(all[found + at] ^ 1));
      }
    }
    reopen();
    return flipped;
  }
};

TEST_F(damage_test, what_is_no_record_of_its_table_is_named) {
  using enum table_id;
  ASSERT_EQ(commit(change({put("a", "x", contents), put("b", "x", ffs_jobs), put("c", "x", content_selections)})),
            errc::none);
  auto found = store->check();
  ASSERT_TRUE(found);
  ASSERT_EQ(found->size(), 3u);
  EXPECT_EQ(found->at(1).where, "ffs-jobs/b");
}

TEST_F(damage_test, a_flipped_byte_of_a_record_is_found_and_named) {
  commit(padded({put("before", "1"), put("the-key", "the-value"), put("zzz", "3")}));
  ASSERT_TRUE(*store->retain(revision{1}));
  ASSERT_GT(flip("the-value", 3), 0);
  auto read = store->snapshot()->find_raw(table, "the-key");
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, errc::corrupt);
  EXPECT_EQ(read.error().value, "piece-deals/the-key");
  EXPECT_FALSE(store->snapshot()->find_raw(table, "before")) << "it is in the same block";
  EXPECT_EQ(value("!").size(), 5000U) << "other blocks are read";
  auto scanned = store->snapshot()->scan_raw(table, {}, [](auto, auto, auto) { return true; });
  ASSERT_FALSE(scanned);
  EXPECT_EQ(scanned.error().code, errc::corrupt);

  auto found = store->check();
  ASSERT_TRUE(found);
  std::vector<std::string> places;
  for (auto& d : *found)
    places.push_back(d.where);
  EXPECT_THAT(places, ::testing::ElementsAre("journal/1", ::testing::EndsWith(".ldb")));
}

TEST_F(damage_test, a_flipped_byte_of_the_journal_is_found_and_named) {
  commit(change({put("a", "1")}));
  commit(change({put("b", "2")}, {{event_kind::deal_active, "the-subject", {}, {}}}));
  commit(change({put("c", "3")}));
  ASSERT_EQ(flip("the-subject"), 1);
  auto log = store->read_log(revision{0});
  ASSERT_FALSE(log);
  EXPECT_EQ(log.error().code, errc::corrupt);
  auto found = store->check();
  ASSERT_EQ(found->size(), 1u);
  EXPECT_EQ(found->front().where, "journal/2");
}

TEST_F(damage_test, a_flipped_byte_of_a_local_record_is_found_and_named) {
  ASSERT_TRUE(store->local_write(std::vector<local_mutation>{{"uploads", "u1", "some-bytes"}}, durability::synced));
  ASSERT_EQ(flip("some-bytes"), 1);
  auto read = store->local_find("uploads", "u1");
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().value, "local uploads/u1");
  EXPECT_THAT(store->check()->front().where, ::testing::MatchesRegex("local [0-9]+.ldb"));
}

TEST_F(damage_test, a_killed_process_leaves_whole_groups) {
  for (std::string point : {"records.commit.before", "records.commit.journaled", "records.commit.after"}) {
    store.reset();
    std::filesystem::remove_all(dir / "records");
    auto child = ::fork();
    if (child == 0) {
      ::close(STDERR_FILENO);
      ::setenv("WEIR_CRASH_AT", (point + ":3").c_str(), 1);
      arm_crash_points();
      auto mine = *record_store::open(dir / "records");
      for (int i = 0; i < 5; ++i) {
        auto n = std::to_string(i);
        (void)mine->commit_group({change({put("a" + n, n)}), change({put("b" + n, n)})}, unix_ms{});
      }
      ::_exit(0);
    }
    int status = 0;
    ::waitpid(child, &status, 0);
    ASSERT_EQ(WEXITSTATUS(status), crash_exit_status);
    reopen();
    bool third = point != "records.commit.before";
    EXPECT_EQ(store->head(), revision{third ? 6u : 4u});
    EXPECT_EQ(value("b1"), "1");
    EXPECT_EQ(value("a2"), third ? "2" : "");
    EXPECT_EQ(value("b2"), third ? "2" : "");
    EXPECT_TRUE(store->check()->empty());
    EXPECT_EQ(commit(change({put("after", "x")})), errc::none);
  }
}

/// What was not synced may be there in any part after a power cut.
TEST_F(damage_test, local_tables_open_without_what_was_torn) {
  const std::string table{local_mark_table}, mark{local_mark};
  ASSERT_TRUE(
      store->local_write(std::vector<local_mutation>{{table, mark, ""}, {"a", "synced", "1"}}, durability::synced));
  for (int i = 0; i < 1000; ++i)
    ASSERT_TRUE(store->local_write(std::vector<local_mutation>{{"a", std::to_string(i), "lazy"}}, durability::lazy));
  store.reset();
  for (auto& file : std::filesystem::directory_iterator{dir / "records" / "local"})
    if (file.path().extension() == ".log") {
      std::fstream io{file.path(), std::ios::binary | std::ios::in | std::ios::out};
      io.seekp(8192).write(std::string(4096, '\0').data(), 4096);
    }
  reopen();
  EXPECT_EQ(**store->local_find("a", "synced"), "1");
  EXPECT_EQ(**store->local_find("a", "0"), "lazy");
  EXPECT_FALSE(*store->local_find(table, mark)) << "nobody may think that all are there";
  store.reset();
  std::ofstream{test::largest_file(dir / "records" / "local", "MANIFEST")} << "nonsense";
  reopen();
  EXPECT_FALSE(*store->local_find("a", "synced"));
  EXPECT_TRUE(store->local_write(std::vector<local_mutation>{{"a", "synced", "2"}}, durability::synced));
}

TEST_F(damage_test, a_kill_at_any_moment_loses_nothing_that_was_answered) {
  store.reset();
  int told[2];
  ASSERT_EQ(::pipe(told), 0);
  auto child = ::fork();
  if (child == 0) {
    auto mine = *record_store::open(dir / "records");
    for (std::uint64_t i = 1;; ++i) {
      (void)mine->commit(change({put("n", std::to_string(i))}), unix_ms{});
      if (::write(told[1], &i, sizeof i) != sizeof i)
        ::_exit(1);
    }
  }
  ::close(told[1]);
  std::uint64_t last = 0;
  while (last < 50)
    ASSERT_EQ(::read(told[0], &last, sizeof last), static_cast<ssize_t>(sizeof last));
  ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
  while (::read(told[0], &last, sizeof last) == static_cast<ssize_t>(sizeof last)) {
  }
  ::close(told[0]);
  reopen();
  EXPECT_GE(store->head().value, last);
  EXPECT_LE(store->head().value, last + 1);
  EXPECT_EQ(value("n"), std::to_string(store->head().value));
}

TEST_F(damage_test, a_full_disk_fails_the_whole_group_and_nothing_else) {
  commit(change({put("a", "1")}));
  {
    full_disk full{64 << 10};
    auto group = std::vector<transaction>{change({put("b", "2")}), change({put("c", std::string(200'000, 'c'))})};
    for (auto& answer : store->commit_group(std::move(group), unix_ms{})) {
      ASSERT_FALSE(answer);
      EXPECT_EQ(answer.error().code, errc::disk_full);
    }
    EXPECT_EQ(store->head(), revision{1});
    EXPECT_EQ(all(*store->snapshot()), "a=1") << "reading goes on";
    EXPECT_EQ(commit(change({put("d", "4")})), errc::none) << "what fits is taken";
  }
  EXPECT_EQ(commit(change({put("b", "2")})), errc::none);
  EXPECT_EQ(store->head(), revision{3});
  reopen();
  EXPECT_EQ(all(*store->snapshot()), "a=1 b=2 d=4");
  EXPECT_TRUE(store->check()->empty());
}

/// What the records have in memory only the journal has on the disk.
TEST_F(damage_test, a_full_disk_costs_no_journal_that_is_still_needed) {
  reopen({.journal_file = 4096});
  for (int i = 0; i < 200; ++i)
    ASSERT_EQ(commit(change({put("key", std::string(100, 'v') + std::to_string(i))})), errc::none);
  {
    full_disk full{1024};
    EXPECT_FALSE(store->retain(store->head(), 10'000));
  }
  reopen();
  EXPECT_EQ(store->head(), revision{200});
  EXPECT_EQ(value("key"), std::string(100, 'v') + "199");
  EXPECT_TRUE(*store->retain(store->head(), 10'000)) << "there is room again";
}

TEST_F(damage_test, behind_a_group_that_failed_the_next_one_fails_too) {
  commit(change({put("a", "1")}));
  auto first = store->begin_group();
  first->add(change({put("b", std::string(200'000, 'b'))}), unix_ms{});
  auto second = store->begin_group(first);
  auto after = change({put("c", "3")});
  after.preconditions = {{table, "b", precondition::rule::present, {}}};
  second->add(after, unix_ms{});
  auto create = change({put("b", "4")});
  create.preconditions = {{table, "b", precondition::rule::absent, {}}};
  second->add(create, unix_ms{});
  {
    full_disk full{64 << 10};
    EXPECT_EQ(store->write_group(*first).front().error().code, errc::disk_full);
  }
  for (auto& answer : store->write_group(*second))
    EXPECT_EQ(answer.error().code, errc::disk_full) << "neither done nor in conflict with what is not there";
  second.reset();
  first.reset();
  EXPECT_EQ(commit(create), errc::none);
  EXPECT_EQ(all(*store->snapshot()), "a=1 b=4");
  reopen();
  EXPECT_EQ(all(*store->snapshot()), "a=1 b=4");
  EXPECT_TRUE(store->check()->empty());
}

TEST_F(damage_test, groups_that_never_stop_coming_do_not_keep_a_failed_store_closed) {
  auto filled = store->begin_group();
  filled->add(change({put("a", std::string(200'000, 'a'))}), unix_ms{});
  auto next = store->begin_group(filled);
  next->add(change({put("b", "2")}), unix_ms{});
  {
    full_disk full{64 << 10};
    EXPECT_EQ(store->write_group(*filled).front().error().code, errc::disk_full);
  }
  // As the record store does it: the next group is begun before the one in hand is written.
  errc last = errc::disk_full;
  for (int i = 0; i < 3; ++i) {
    filled = std::move(next);
    next = store->begin_group(filled);
    next->add(change({put("c" + std::to_string(i), "3")}), unix_ms{});
    auto answer = store->write_group(*filled).front();
    last = answer ? errc::none : answer.error().code;
  }
  EXPECT_EQ(last, errc::none);
  EXPECT_TRUE(store->write_group(*next).front());
  EXPECT_EQ(all(*store->snapshot()), "c0=3 c1=3 c2=3");
}

TEST_F(damage_test, after_a_failed_write_the_next_one_goes_on_while_somebody_reads) {
  commit(change({put("a", "1")}));
  auto reading = store->snapshot();
  {
    full_disk full{64 << 10};
    EXPECT_EQ(commit(change({put("c", std::string(200'000, 'c'))})), errc::disk_full);
  }
  EXPECT_EQ(commit(change({put("b", "2")})), errc::none);
  EXPECT_EQ(all(*reading), "a=1");
  reading.reset();
  reopen();
  EXPECT_EQ(all(*store->snapshot()), "a=1 b=2");
}

TEST_F(damage_test, a_record_with_a_damaged_key_is_never_taken_for_absent) {
  commit(padded({put("before", "1"), put("the-key", "2"), put("zzz", "3")}));
  ASSERT_GT(flip("the-key", 5), 0);
  for (int i = 0; i < 200; ++i) // the filter tries to learn the table
    (void)store->snapshot()->find_raw(table, "nothing" + std::to_string(i));
  auto read = store->snapshot()->find_raw(table, "the-key");
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, errc::corrupt);
}

} // namespace
} // namespace weir::records

// Each kind of damage to each kind of LevelDB file, in the records, the local tables and Raft's log.
#include "storage/records/leveldb/database_files.hpp"
#include "storage/records/leveldb/local_mark.hpp"
#include "storage/records/leveldb/other_databases.hpp"
#include "storage/records/repair/backup.hpp"
#include "storage/records/repair/mend.hpp"
#include "storage/replication/synced_map.hpp"
#include "tests/storage/records/store_fixture.hpp"
#include "tests/support/file_faults.hpp"

#include <gmock/gmock.h>

namespace weir::records {
namespace {

namespace fs = std::filesystem;
using test::file_fault;
using test::inflict;
using test::largest_file;
using test::replace_folder;
using ::testing::HasSubstr;

struct database_faults : test::store_test {
  static constexpr int rows = 200;
  const fs::path folder = dir / "records", saved = dir / "saved";
  std::vector<std::string> actions;

  void add_rows(const std::string& prefix) {
    std::vector<mutation> some;
    some.reserve(rows);
    for (int i = 0; i < rows; ++i)
      some.push_back(test::put(prefix + std::to_string(i), prefix + std::string(100, 'v')));
    ASSERT_EQ(commit(test::change(std::move(some))), errc::none);
  }
  void drop_history() {
    ASSERT_EQ(commit(test::change({test::put("last", "1")})), errc::none);
    ASSERT_TRUE(*store->retain(store->head()));
    ASSERT_TRUE(store->compact());
  }
  void back_up(const std::string& name) {
    fs::create_directories(dir / "backups" / name);
    ASSERT_TRUE(write_backup(*store, dir / "backups" / name, [] { return false; }));
  }
  status start() {
    store.reset();
    WEIR_TRY(store, open_and_heal(folder, actions));
    return {};
  }
  status repair() {
    store.reset();
    WEIR_TRY(store, open_mended(folder));
    return {};
  }
  void damage_table(file_fault fault) {
    store.reset();
    inflict(fault, largest_file(folder, ".ldb"));
  }
  static status scan(const reader& state) {
    return state.scan_raw(table, {}, [](auto, auto, auto) { return true; });
  }
};

TEST_F(database_faults, a_wrong_bit_in_any_byte_of_a_file_is_found_and_corrected) {
  ASSERT_TRUE(store->local_write(std::vector<local_mutation>{{"t", "in-table", "1"}}, durability::synced));
  reopen();
  ASSERT_TRUE(store->local_write(std::vector<local_mutation>{{"t", "in-log", "2"}}, durability::synced));
  store.reset();
  for (const char* kind : {".ldb", ".log", "MANIFEST", "CURRENT"}) {
    const auto file = largest_file(folder / "local", kind);
    const auto intact = *read_small_file(file);
    ASSERT_FALSE(intact.empty());
    for (std::size_t offset = 0; offset < intact.size(); ++offset) {
      test::flip_bit_at(file, offset);
      ASSERT_FALSE(find_damaged_files(folder / "local", log_use::lazy)->empty()) << kind << " at " << offset;
      ASSERT_TRUE(correct_database_files(folder / "local", log_use::lazy, actions)->empty())
          << kind << " at " << offset;
      ASSERT_EQ(*read_small_file(file), intact) << kind << " at " << offset;
    }
  }
}

TEST_F(database_faults, no_scan_is_short_and_the_next_start_heals_the_records) {
  add_rows("a");
  const auto expected = all(*store->snapshot());
  store.reset();
  replace_folder(saved, folder);
  for (const char* kind : {".ldb", "MANIFEST", "CURRENT"})
    for (const auto fault : test::all_file_faults) {
      SCOPED_TRACE(std::string{kind} + ", fault " + std::to_string(static_cast<int>(fault)));
      store.reset();
      replace_folder(folder, saved);
      inflict(fault, largest_file(folder, kind));
      if (const auto opened = record_store::open(folder)) {
        EXPECT_EQ(scan(*(*opened)->snapshot()).error().code, errc::corrupt);
        EXPECT_FALSE(check_no_known_damage(**opened));
        EXPECT_FALSE((*opened)->check()->empty());
      } else {
        EXPECT_THAT(opened.error().message, HasSubstr("--repair"));
      }
      ASSERT_TRUE(start());
      EXPECT_EQ(all(*store->snapshot()), expected);
      EXPECT_FALSE(store->known_damage());
      EXPECT_TRUE(store->check()->empty());
    }
}

TEST_F(database_faults, a_page_of_the_past_does_not_skip_a_damaged_block) {
  add_rows("a");
  ASSERT_EQ(commit(test::change({test::put("a99", "changed")})), errc::none);
  damage_table(file_fault::blank_sector);
  reopen();
  const auto until_changed = [](std::string_view key, std::string_view, revision) { return key != "a99"; };
  EXPECT_FALSE((*store->view_at(revision{1}))->scan_raw(table, {}, until_changed));
}

TEST_F(database_faults, a_table_that_vanishes_is_not_taken_for_absent_rows) {
  ASSERT_TRUE(store->local_write(std::vector<local_mutation>{{"t", "key", "1"}}, durability::synced));
  reopen();
  reopen(); // which reads no table
  fs::remove(largest_file(folder / "local", ".ldb"));
  EXPECT_EQ(store->local_find("t", "key").error().code, errc::corrupt);
  EXPECT_FALSE(check_no_known_damage(*store));
}

TEST_F(database_faults, without_the_whole_journal_no_table_is_deleted) {
  add_rows("a");
  drop_history();
  const auto expected = all(*store->snapshot());
  store.reset();
  replace_folder(saved, folder);
  const auto tables = inspect_database(folder, log_use::none)->tables;
  for (const std::string kind : {"MANIFEST", "CURRENT"})
    for (const auto fault : test::all_file_faults) {
      SCOPED_TRACE(kind + ", fault " + std::to_string(static_cast<int>(fault)));
      store.reset();
      replace_folder(folder, saved);
      inflict(fault, largest_file(folder, kind));
      const auto started = start();
      ASSERT_EQ(started.ok(), kind == "CURRENT" || fault == file_fault::wrong_bit);
      if (started)
        EXPECT_EQ(all(*store->snapshot()), expected);
      else
        EXPECT_THAT(started.error().message, HasSubstr("weir store restore"));
      for (const auto& [path, size] : tables)
        EXPECT_TRUE(fs::exists(path));
    }
}

TEST_F(database_faults, damage_that_cannot_be_repaired_stays_known) {
  add_rows("a");
  drop_history();
  damage_table(file_fault::blank_sector);
  ASSERT_TRUE(repair());
  ASSERT_TRUE(start());
  EXPECT_FALSE(check_no_known_damage(*store));
}

TEST_F(database_faults, a_backup_and_the_journal_since_then_rebuild_the_records) {
  add_rows("a");
  drop_history();
  back_up("backup.1Z");
  add_rows("b");
  const auto expected = all(*store->snapshot());
  damage_table(file_fault::deleted);
  ASSERT_TRUE(start());
  EXPECT_THAT(actions, ::testing::ElementsAre(HasSubstr("backup.1Z")));
  EXPECT_EQ(all(*store->snapshot()), expected);
  EXPECT_EQ(store->view_at(revision{1}).error().code, errc::compacted);
}

TEST_F(database_faults, a_backup_of_another_history_is_not_used) {
  add_rows("a");
  back_up("backup.1Z");
  add_rows("abandoned");
  back_up("backup.2Z");
  store.reset();
  replace_folder(folder, dir / "backups/backup.1Z");
  reopen();
  add_rows("b");
  add_rows("c");
  const auto expected = all(*store->snapshot());
  damage_table(file_fault::deleted);
  ASSERT_TRUE(start());
  EXPECT_EQ(all(*store->snapshot()), expected);
}

TEST_F(database_faults, a_backup_does_not_bring_back_erased_records) {
  add_rows("a");
  drop_history();
  back_up("backup.1Z");
  ASSERT_EQ(commit(test::change({test::erase("a1")})), errc::none);
  for (revision at; at < store->head();)
    at = *store->erase_from_history([](const mutation& m) { return m.key == "a1"; }, [](auto&) { return false; }, at);
  damage_table(file_fault::deleted);
  EXPECT_EQ(start().error().code, errc::corrupt);
}

TEST_F(database_faults, an_interrupted_exchange_of_the_tables_is_completed) {
  add_rows("a");
  drop_history();
  const auto expected = all(*store->snapshot());
  for (const std::string step : {"rebuild.checked", "rebuild.moving"}) {
    store.reset();
    fs::copy(folder, dir / step); // without its subfolders
    fs::rename(dir / step, folder / step);
    fs::remove(folder / "CURRENT");
    if (step == "rebuild.moving")
      fs::remove(largest_file(folder / step, ".ldb"));
    reopen();
    EXPECT_EQ(all(*store->snapshot()), expected) << step;
    EXPECT_FALSE(fs::exists(folder / step));
  }
}

TEST_F(database_faults, local_tables_that_lose_a_row_lose_their_mark) {
  std::vector<local_mutation> some{{std::string{local_mark_table}, std::string{local_mark}, ""}};
  for (const char* part : {"in-table", "in-log"}) {
    reopen();
    for (int i = 0; i < rows; ++i)
      some.push_back({"t", part + std::to_string(i), std::string(100, 'v')});
    ASSERT_TRUE(store->local_write(std::exchange(some, {}), durability::synced));
  }
  store.reset();
  replace_folder(saved, folder);
  for (const std::string kind : {".ldb", ".log", "MANIFEST", "CURRENT"})
    for (const auto fault : test::all_file_faults) {
      SCOPED_TRACE(kind + ", fault " + std::to_string(static_cast<int>(fault)));
      store.reset();
      replace_folder(folder, saved);
      inflict(fault, largest_file(folder / "local", kind));
      EXPECT_TRUE(!check_derived_databases(dir.path()) || !(*record_store::open(folder))->check()->empty());
      int count = 0;
      const auto count_rows = [&] { return store->local_scan("t", {}, [&](auto, auto) { return ++count > 0; }); };
      ASSERT_TRUE(start());
      if (!count_rows()) {
        count = 0;
        ASSERT_TRUE(start());
        ASSERT_TRUE(count_rows());
      }
      const bool is_lossless = kind == "CURRENT" || fault == file_fault::wrong_bit;
      EXPECT_EQ(count == 2 * rows, is_lossless);
      EXPECT_EQ(store->local_find(local_mark_table, local_mark)->has_value(), is_lossless);
      EXPECT_FALSE(store->known_damage());
    }
}

struct raft_log_faults : ::testing::Test {
  test::temp_dir dir;
  const fs::path folder = dir / "cluster/raft", saved = dir / "saved";

  void SetUp() override {
    fs::create_directories(folder);
    for (const char* run : {"a", "b"}) {
      const auto map = make_synced_map(folder);
      ASSERT_TRUE(map->load([](auto, auto) { return status{}; }));
      for (int i = 0; i < 3; ++i) {
        replace_folder(dir / "before-last-write", folder);
        ASSERT_TRUE(map->write({{run + std::to_string(i), std::string(2000, 'v')}}));
      }
    }
    replace_folder(saved, folder);
  }
  result<int> count() const {
    int entries = 0;
    WEIR_CHECK(make_synced_map(folder)->load([&entries](auto, auto) {
      ++entries;
      return status{};
    }));
    return entries;
  }
  void blank_sector_at(std::uintmax_t offset) const {
    std::fstream{largest_file(folder, ".log"), std::ios::binary | std::ios::in | std::ios::out}.seekp(
        static_cast<std::streamoff>(offset))
        << std::string(512, '\0');
  }
};

TEST_F(raft_log_faults, a_torn_last_write_is_dropped_only_if_it_was_never_synced) {
  blank_sector_at(5120);
  EXPECT_EQ(count().error().code, errc::corrupt);
  fs::copy_file(dir / "before-last-write" / sync_marks_file, folder / sync_marks_file,
                fs::copy_options::overwrite_existing);
  EXPECT_EQ(count().value_or(0), 5);
}

TEST_F(raft_log_faults, without_a_mark_only_the_last_write_can_be_torn) {
  fs::remove(saved / sync_marks_file);
  replace_folder(folder, saved);
  blank_sector_at(5120);
  EXPECT_EQ(count().value_or(0), 5);
  replace_folder(folder, saved);
  blank_sector_at(2560);
  EXPECT_EQ(count().error().code, errc::corrupt);
  replace_folder(folder, saved);
  test::flip_bit_at(largest_file(folder, ".log"), 5120);
  EXPECT_EQ(count().error().code, errc::corrupt);
}

TEST_F(raft_log_faults, all_other_damage_is_refused_and_found_by_the_check) {
  for (const std::string kind : {".ldb", ".log", "MANIFEST", "CURRENT"})
    for (const auto fault : test::all_file_faults) {
      SCOPED_TRACE(kind + ", fault " + std::to_string(static_cast<int>(fault)));
      replace_folder(folder, saved);
      inflict(fault, largest_file(folder, kind));
      const auto refused = count();
      ASSERT_FALSE(refused);
      EXPECT_THAT(refused.error().message, HasSubstr("The Raft log is damaged"));
      EXPECT_EQ(known_damage_of_other_databases(dir.path()).size(), 1U);
      EXPECT_EQ(check_other_databases(dir.path())->size(), 1U);
      std::vector<std::string> actions;
      ASSERT_TRUE(correct_other_databases(dir.path(), actions));
      EXPECT_EQ(count().value_or(0), kind == "CURRENT" || fault == file_fault::wrong_bit ? 6 : 0);
    }
}

} // namespace
} // namespace weir::records

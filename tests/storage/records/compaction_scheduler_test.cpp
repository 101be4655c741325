#include "storage/records/leveldb/compaction_scheduler.hpp"

#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>
#include <leveldb/cache.h>
#include <leveldb/env.h>

#include <atomic>

namespace weir::records {
namespace {

struct table_counter final : leveldb::EnvWrapper {
  table_counter() : EnvWrapper{leveldb::Env::Default()} {}

  leveldb::Status NewWritableFile(const std::string& path, leveldb::WritableFile** made) override {
    if (path.ends_with(".ldb")) {
      ++created;
      created.notify_all();
    }
    return EnvWrapper::NewWritableFile(path, made);
  }

  std::atomic<int> created{0};
};

struct scheduled_compactions : ::testing::Test {
  test::temp_dir dir;
  table_counter tables;
  std::unique_ptr<leveldb::Cache> cache{leveldb::NewLRUCache(1 << 20)};
  std::unique_ptr<leveldb::DB> db;

  void reopen(std::size_t write_buffer = 4 << 20) {
    db.reset();
    leveldb::Options options;
    options.env = &tables;
    options.block_cache = cache.get();
    options.create_if_missing = true;
    options.write_buffer_size = write_buffer;
    ASSERT_TRUE(open_with_scheduler(options, (dir / "db").string(), db).ok());
  }

  /// An opening writes the log to a table of level 0.
  void write_overlapping_tables(int count) {
    for (reopen(); count-- > 0; reopen())
      for (const char* key : {"a", "z"})
        ASSERT_TRUE(db->Put({}, key, "value").ok());
  }

  void look_up_absent_key(int times) const {
    for (std::string value; times-- > 0;)
      ASSERT_TRUE(db->Get({}, "m", &value).IsNotFound());
  }
};

TEST_F(scheduled_compactions, a_start_and_its_lookups_rewrite_nothing_but_lasting_reads_do) {
  write_overlapping_tables(5);
  look_up_absent_key(20'000);
  EXPECT_EQ(tables.created, 5);
  look_up_absent_key(10'000);
  tables.created.wait(5);
  EXPECT_EQ(tables.created, 6);
}

TEST_F(scheduled_compactions, many_starts_do_not_fill_level_0) {
  write_overlapping_tables(7);
  tables.created.wait(7);
  EXPECT_EQ(tables.created, 8);
}

TEST_F(scheduled_compactions, a_held_job_blocks_neither_writes_nor_manual_compactions) {
  write_overlapping_tables(2);
  reopen(64 << 10);
  look_up_absent_key(200);
  const std::string value(1000, 'v');
  for (int i = 0; i < 2000; ++i)
    ASSERT_TRUE(db->Put({}, (i % 2 == 0 ? "a" : "z") + std::to_string(i), value).ok());
  look_up_absent_key(200);
  db->CompactRange(nullptr, nullptr);
  std::string in_level_0;
  ASSERT_TRUE(db->GetProperty("leveldb.num-files-at-level0", &in_level_0));
  EXPECT_EQ(in_level_0, "0");
}

} // namespace
} // namespace weir::records

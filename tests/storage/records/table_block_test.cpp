#include "storage/records/leveldb/table_files.hpp"
#include "tests/support/temp_dir.hpp"

#include <filesystem>
#include <fstream>
#include <memory>

#include <gtest/gtest.h>
#include <leveldb/db.h>

namespace weir::records {
namespace {

TEST(table_block, a_damaged_key_length_is_an_error_and_not_an_abort) {
  const test::temp_dir folder;
  leveldb::Options options;
  options.env = table_files();
  options.create_if_missing = true;
  options.compression = leveldb::kNoCompression;
  auto open = [&] {
    leveldb::DB* db = nullptr;
    EXPECT_TRUE(leveldb::DB::Open(options, folder.path().string(), &db).ok());
    return std::unique_ptr<leveldb::DB>{db};
  };
  {
    const auto db = open();
    ASSERT_TRUE(db->Put({}, "key", "value").ok());
    db->CompactRange(nullptr, nullptr);
  }
  // The second byte of a table is the length of its first key.
  for (const auto& entry : std::filesystem::directory_iterator{folder.path()})
    if (entry.path().extension() == ".ldb")
      std::fstream{entry.path(), std::ios::in | std::ios::out | std::ios::binary}.seekp(1).put(3);

  const auto db = open();
  std::string value;
  EXPECT_TRUE(db->Get({}, "key", &value).IsCorruption());
}

} // namespace
} // namespace weir::records

// A store of the first format, which had journal and local tables in one
// database with the records.
#include "storage/records/engine/engine.hpp"
#include "storage/records/format/layout.hpp"
#include "tests/storage/records/store_fixture.hpp"

namespace weir::records {
namespace {

using test::put;
using test::store_test;

struct first_format_test : store_test {
  void SetUp() override {
    auto old = *engine::open(dir / "records", {1 << 20, 1 << 20});
    leveldb::WriteBatch batch;
    auto add = [&](const std::string& key, const std::string& value) { batch.Put(key, layout::seal(key, value)); };
    for (std::uint64_t rev = 3; rev <= 5; ++rev) {
      committed entry{revision{rev}, unix_ms{1000}, {put("a", std::to_string(rev))}, {}};
      add(layout::journal_key(entry.rev), layout::encode_committed(entry));
      add(layout::history_key(table, "a", entry.rev),
          layout::encode_record(std::to_string(rev - 1), revision{rev - 1}));
    }
    add(layout::record_key(table, "a"), layout::encode_record("5", revision{5}));
    add(layout::local_key("uploads", "u"), "local");
    engine::put_number(batch, "format", 1);
    engine::put_number(batch, "head", 5);
    engine::put_number(batch, "oldest", 3);
    ASSERT_TRUE(old->db().Write({}, &batch).ok());
  }
};

TEST_F(first_format_test, is_taken_over) {
  for (int times = 0; times < 2; ++times) {
    reopen();
    EXPECT_EQ(store->head(), revision{5});
    EXPECT_EQ(store->oldest(), revision{3});
    EXPECT_EQ(value("a"), "5");
    EXPECT_EQ(value(**store->view_at(revision{3}), "a"), "3");
    EXPECT_EQ(store->read_log(revision{2})->size(), 3u);
    EXPECT_EQ(store->read_log(revision{4})->front()->mutations, std::vector{put("a", "5")});
    EXPECT_EQ(**store->local_find("uploads", "u"), "local");
    EXPECT_TRUE(store->check()->empty());
  }
  EXPECT_EQ(commit(test::change({put("a", "6")})), errc::none);
  EXPECT_EQ(store->head(), revision{6});
}

} // namespace
} // namespace weir::records

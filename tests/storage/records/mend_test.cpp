// What a damaged store makes again.
#include "storage/records/repair/mend.hpp"
#include "tests/storage/records/store_fixture.hpp"

#include <fstream>

namespace weir::records {
namespace {

using test::change;
using test::put;

struct mend_test : test::store_test {
  /// Flips `bits` in each occurrence of `text` in the files of a kind, and closes the store.
  void flip(const std::string& kind, const std::string& text, char bits = 1) {
    store.reset();
    int flipped = 0;
    for (auto& file : std::filesystem::recursive_directory_iterator{dir / "records"}) {
      if (file.path().extension() != kind)
        continue;
      std::fstream io{file.path(), std::ios::binary | std::ios::in | std::ios::out};
      std::string all{std::istreambuf_iterator<char>{io}, {}};
      for (auto found = all.find(text); found != all.npos; found = all.find(text, found + 1), ++flipped) {
        io.clear();
        io.seekp(static_cast<std::streamoff>(found));
        io.put(static_cast<char>(all[found] ^ bits));
      }
    }
    EXPECT_GT(flipped, 0);
  }
  std::string damaged() {
    std::string out;
    const auto found = *store->check();
    for (const auto& d : found)
      out += d.where + " ";
    return out;
  }
};

TEST_F(mend_test, records_are_made_again_from_a_whole_journal) {
  commit(change({put("a", "1"), put("b", "the-value"), put("c", "3")}));
  commit(change({put("a", "2")}));
  flip(".ldb", "the-value", 3); // too many to be corrected
  ASSERT_TRUE(mend(dir / "records", store));
  EXPECT_EQ(damaged(), "");
  EXPECT_EQ(all(*store->snapshot()), "a=2 b=the-value c=3");
  EXPECT_EQ(all(**store->view_at(revision{1})), "a=1 b=the-value c=3");
  EXPECT_EQ(commit(change({put("d", "4")})), errc::none);
  EXPECT_EQ(store->head(), revision{3});
  reopen();
  EXPECT_EQ(all(*store->snapshot()), "a=2 b=the-value c=3 d=4");
}

TEST_F(mend_test, a_wrong_bit_in_a_record_that_the_journal_no_longer_has_is_corrected) {
  commit(change({put("a", "the-value")}));
  commit(change({put("b", "2")}));
  ASSERT_TRUE(*store->retain(revision{2}));
  ASSERT_TRUE(store->compact());
  flip(".ldb", "the-value");
  ASSERT_TRUE(mend(dir / "records", store));
  EXPECT_EQ(damaged(), "");
  EXPECT_EQ(all(*store->snapshot()), "a=the-value b=2");
}

TEST_F(mend_test, a_damaged_journal_is_folded_away_and_the_records_stay) {
  for (auto text : {"one", "two", "three", "four"})
    commit(change({put("a", text)}));
  flip(".journal", "two");
  reopen();
  EXPECT_EQ(damaged(), "journal/2 ");
  ASSERT_TRUE(mend(dir / "records", store));
  EXPECT_EQ(damaged(), "");
  EXPECT_EQ(store->oldest(), revision{3});
  EXPECT_EQ(store->read_log(revision{2})->size(), 2u);
  EXPECT_EQ(value("a"), "four");
}

TEST_F(mend_test, a_damaged_journal_is_folded_when_its_time_has_come) {
  for (auto text : {"one", "two", "three"})
    (void)store->commit(change({put("a", text)}), unix_ms{text[1] == 'h' ? 2000 : 1000});
  flip(".journal", "two");
  reopen();
  EXPECT_EQ(*store->first_since(unix_ms{1500}), revision{3});
  EXPECT_TRUE(*store->retain(revision{3}));
  EXPECT_EQ(damaged(), "");
}

struct unopened_store : mend_test {
  /// Files of the tables whose name begins, or ends, so.
  std::vector<std::filesystem::path> files(const std::string& part) {
    std::vector<std::filesystem::path> found;
    for (auto& e : std::filesystem::directory_iterator{dir / "records"})
      if (auto name = e.path().filename().string(); name.starts_with(part) || name.ends_with(part))
        found.push_back(e.path());
    EXPECT_FALSE(found.empty()) << part;
    return found;
  }
  void fill() {
    commit(change({put("a", "1"), put("b", "2")}));
    reopen();
    commit(change({put("a", "3")}));
    store.reset();
  }
  void expect_mended() {
    auto refused = record_store::open(dir / "records");
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, errc::corrupt);
    EXPECT_NE(refused.error().message.find("--repair"), std::string::npos) << refused.error().message;
    auto mended = open_mended(dir / "records");
    ASSERT_TRUE(mended) << to_string(mended.error());
    store = *std::move(mended);
    EXPECT_EQ(damaged(), "");
    EXPECT_EQ(all(*store->snapshot()), "a=3 b=2");
    EXPECT_EQ(all(**store->view_at(revision{1})), "a=1 b=2");
    EXPECT_EQ(commit(change({put("c", "4")})), errc::none);
    reopen();
    EXPECT_EQ(all(*store->snapshot()), "a=3 b=2 c=4");
  }
};

TEST_F(unopened_store, is_made_again_when_a_table_is_lost) {
  fill();
  std::filesystem::remove(files(".ldb").front());
  expect_mended();
}

TEST_F(unopened_store, is_made_again_when_tables_are_cut_short) {
  fill();
  for (auto& table : files(".ldb"))
    std::filesystem::resize_file(table, std::filesystem::file_size(table) / 2);
  expect_mended();
}

TEST_F(unopened_store, is_made_again_when_the_list_of_tables_is_damaged) {
  for (auto name : {"MANIFEST-", "CURRENT"}) {
    store.reset();
    std::filesystem::remove_all(dir / "records");
    reopen();
    fill();
    for (auto& file : files(name))
      std::ofstream{file} << "nonsense";
    expect_mended();
  }
}

TEST_F(unopened_store, begins_another_journal_when_it_is_lost) {
  fill();
  EXPECT_FALSE(*begin_lost_journal(dir / "records"));
  std::filesystem::remove_all(dir / "records" / "journal");
  EXPECT_EQ(record_store::open(dir / "records").error().code, errc::corrupt);
  EXPECT_TRUE(*begin_lost_journal(dir / "records"));
  for (int again = 0; again < 2; ++again) {
    auto mended = open_mended(dir / "records");
    ASSERT_TRUE(mended) << to_string(mended.error());
    store = *std::move(mended);
    EXPECT_EQ(damaged(), "");
    EXPECT_EQ(store->head(), revision{2u + static_cast<unsigned>(again)});
    EXPECT_EQ(store->read_log(revision{0}).error().code, errc::compacted);
    EXPECT_EQ(commit(change({put("c", "4")})), errc::none);
    EXPECT_EQ(all(*store->snapshot()), "a=3 b=2 c=4");
    store.reset();
  }
}

TEST_F(unopened_store, stays_as_it_is_when_the_journal_has_not_all) {
  fill();
  reopen();
  ASSERT_TRUE(*store->retain(revision{2}));
  ASSERT_TRUE(store->compact());
  store.reset();
  std::filesystem::remove(files(".ldb").front());
  const auto left = files("MANIFEST-");
  auto refused = open_mended(dir / "records");
  ASSERT_FALSE(refused);
  EXPECT_NE(refused.error().message.find("backup"), std::string::npos) << refused.error().message;
  EXPECT_EQ(files("MANIFEST-"), left);
}

} // namespace
} // namespace weir::records

// Repair and salvage of a damaged journal, and what they report.
#include "storage/records/journal/journal_damage.hpp"
#include "storage/records/journal/sync_mark.hpp"
#include "storage/records/repair/repair.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/storage/records/store_fixture.hpp"

#include <gmock/gmock.h>

namespace weir::records {
namespace {

using ::testing::HasSubstr;

struct repair_test : test::store_test {
  repair_report report;

  std::filesystem::path journal_file() { return dir / "records/journal/00000000000000000001.journal"; }
  std::string journal_bytes() { return *read_small_file(journal_file()); }

  void commit_values(std::initializer_list<const char*> values) {
    for (const auto* text : values)
      ASSERT_EQ(commit(test::change({test::put(text, std::string{"value-of-"} + text)})), errc::none);
  }
  /// Leaves the folder as a kill does: the transactions since the last start are in the journal only.
  void kill() {
    std::filesystem::copy(dir / "records", dir / "killed", std::filesystem::copy_options::recursive);
    store.reset();
    std::filesystem::remove_all(dir / "records");
    std::filesystem::rename(dir / "killed", dir / "records");
  }
  /// Overwrites the first `size` bytes of the first occurrence of `text`.
  void overwrite(const std::string& text, std::size_t size) {
    auto all = journal_bytes();
    ASSERT_THAT(all, HasSubstr(text));
    all.replace(all.find(text), size, size, '#');
    ASSERT_TRUE(write_file_durably(journal_file(), as_bytes(all)));
  }
  status run(repair_mode mode) {
    store.reset();
    report = {};
    WEIR_TRY(store, repair(dir / "records", mode, unix_ms{2000}, report));
    return {};
  }
  std::string losses() const {
    std::string text;
    for (const auto& loss : report.losses)
      text += loss.kind + " " + std::to_string(loss.first.value) + "-" + std::to_string(loss.last.value) + "; ";
    return text;
  }
};

TEST_F(repair_test, any_single_wrong_byte_of_an_entry_is_located) {
  commit_values({"one", "two"});
  store.reset();
  const auto whole = journal_bytes();
  const auto size = read_entry(whole).value_or(journal_entry{}).size();
  for (std::size_t offset = 0; offset < size; ++offset)
    for (const char bits : {'\x01', '\x40', '\xff'}) {
      auto damaged = whole;
      damaged[offset] = static_cast<char>(damaged[offset] ^ bits);
      const auto fix = find_correction(damaged, revision{1}).value_or(byte_correction{size, 0});
      ASSERT_EQ(fix.offset, offset);
      EXPECT_EQ(fix.value, whole[offset]);
      damaged[(offset + 9) % size] ^= 1;
      EXPECT_FALSE(find_correction(damaged, revision{1})) << "two wrong bytes, the first at " << offset;
    }
}

TEST_F(repair_test, one_wrong_byte_after_a_kill_loses_nothing) {
  commit_values({"one", "two", "three"});
  kill();
  overwrite("value-of-two", 1);
  ASSERT_FALSE(record_store::open(dir / "records"));
  ASSERT_TRUE(run(repair_mode::keep_transactions));
  EXPECT_EQ(value("two"), "value-of-two");
  EXPECT_EQ(store->oldest(), revision{1});
  EXPECT_EQ(losses(), "");
  EXPECT_THAT(report.actions, ::testing::ElementsAre(HasSubstr("revision 2")));
}

TEST_F(repair_test, one_wrong_byte_in_the_last_entry_is_not_taken_for_an_interrupted_write) {
  commit_values({"one", "two"});
  kill();
  overwrite("value-of-two", 1);
  EXPECT_EQ(incomplete_write(dir / "records"), "");
  reopen();
  EXPECT_EQ(value("two"), "value-of-two");
}

TEST_F(repair_test, a_discarded_last_write_is_reported) {
  commit_values({"one", "two"});
  kill();
  overwrite("value-of-two", 8);
  sync_mark{acknowledged_mark(dir / "records")}.write({0, 1}); // the power failed before the second was acknowledged
  EXPECT_THAT(incomplete_write(dir / "records"), HasSubstr("revision 2"));
  ASSERT_TRUE(run(repair_mode::keep_transactions));
  EXPECT_EQ(losses(), "incomplete-write 2-2; ");
  EXPECT_EQ(store->head(), revision{1});
}

TEST_F(repair_test, acknowledged_transactions_that_the_journal_has_lost_need_a_salvage) {
  commit_values({"one", "two", "three"});
  kill();
  std::filesystem::resize_file(journal_file(), journal_bytes().find("value-of-two"));
  const auto damaged = journal_bytes();
  EXPECT_THAT(record_store::open(dir / "records").error().message, HasSubstr("revision 3 was acknowledged"));
  EXPECT_THAT(run(repair_mode::keep_transactions).error().message, HasSubstr("--salvage"));
  EXPECT_EQ(journal_bytes(), damaged);
  ASSERT_TRUE(run(repair_mode::salvage));
  EXPECT_EQ(losses(), "transactions 2-3; ");
  reopen();
  EXPECT_EQ(store->read_log(revision{0})->front()->mutations.front().key, "one");
}

TEST_F(repair_test, a_journal_that_is_lost_before_any_table_was_written_is_noticed) {
  commit_values({"one"});
  kill();
  std::filesystem::remove_all(dir / "records/journal");
  EXPECT_THAT(record_store::open(dir / "records").error().message, HasSubstr("journal is missing"));
  ASSERT_TRUE(run(repair_mode::keep_transactions));
  EXPECT_EQ(losses(), "journal 0-0; ");
}

TEST_F(repair_test, dropped_history_is_reported_with_the_webhooks_that_miss_it) {
  ffs::webhook behind, ahead;
  behind.id = "behind";
  behind.told = revision{1};
  ahead.id = "ahead";
  ahead.told = revision{3};
  ASSERT_EQ(commit(transaction_builder{}.create(behind).create(ahead).take()), errc::none);
  commit_values({"two", "three", "four"});
  store.reset();
  overwrite("value-of-three", 8);
  ASSERT_TRUE(run(repair_mode::keep_transactions));
  EXPECT_EQ(losses(), "history 1-3; webhook-events 2-3; ");
  EXPECT_THAT(report.losses.back().message, HasSubstr("behind"));
  EXPECT_EQ(value("three"), "value-of-three");
  ASSERT_TRUE(run(repair_mode::keep_transactions));
  EXPECT_EQ(losses(), "") << "a second repair gives up nothing";
}

TEST_F(repair_test, only_salvage_gives_up_transactions_and_it_keeps_the_later_ones) {
  auto named = [](const std::string& id, const std::string& name) {
    content c;
    c.id = content_id{id};
    c.name = name;
    return c;
  };
  ASSERT_EQ(commit(transaction_builder{}.create(named("kept", "before")).take()), errc::none);
  transaction_builder lost;
  lost.create(named("lost", "damaged-name")).create(named("renamed", "first"));
  ASSERT_EQ(commit(lost.say(event_kind::content_stored, "lost").take()), errc::none);
  const auto before = *store->snapshot()->get<content>(content_id{"renamed"});
  ASSERT_EQ(commit(transaction_builder{}.update(before, named("renamed", "second")).take()), errc::none);
  kill();
  overwrite("damaged-name", 8);

  const auto damaged = journal_bytes();
  const auto refused = run(repair_mode::keep_transactions);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("--salvage"));
  EXPECT_EQ(journal_bytes(), damaged);

  ASSERT_TRUE(run(repair_mode::salvage));
  EXPECT_EQ(losses(), "transactions 2-2; history 1-2; ");
  EXPECT_THAT(report.losses.front().message, HasSubstr("content.stored lost"));
  EXPECT_EQ(*read_small_file(dir / "records/damaged" / journal_file().filename()), damaged);
  reopen();
  EXPECT_TRUE(store->check()->empty());
  EXPECT_EQ(store->snapshot()->list<content>()->size(), 2u);
  EXPECT_EQ(store->snapshot()->get<content>(content_id{"renamed"})->value.name, "second");
  EXPECT_EQ(store->snapshot()->keys<bucket_contents>()->size(), 2u) << "the lost transaction had its index entry";
  EXPECT_EQ(store->read_log(revision{1}).error().code, errc::compacted);
}

TEST_F(repair_test, salvage_bridges_a_missing_file) {
  reopen({.journal_file = 1});
  commit_values({"one", "two", "three"});
  kill();
  ASSERT_TRUE(std::filesystem::remove(dir / "records/journal/00000000000000000002.journal"));
  ASSERT_TRUE(run(repair_mode::salvage));
  EXPECT_THAT(losses(), ::testing::StartsWith("transactions 2-2; "));
  EXPECT_EQ(store->read_log(revision{2})->front()->mutations.front().key, "three");
}

} // namespace
} // namespace weir::records

// The local tables say who needs which block. They are lost, or their log is cut off, while the node is down:
// nothing that its records speak of may go with them.
#include "actors/store/holdings/holdings.hpp"
#include "actors/store/holdings/pin_copy.hpp"
#include "storage/records/leveldb/local_mark.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <fstream>

namespace weir::test {
namespace {

namespace fs = std::filesystem;

struct lost_rows : domain_fixture {
  bytes small = random_bytes(20'000), large = random_bytes(300'000);
  fs::path local = dir / "records" / "local";

  void SetUp() override {
    add_providers(6);
    start();
  }
  void lose_all() {
    fell();
    fs::remove_all(local);
    start();
  }
  /// As after a kill, and with something done to its log.
  template <class Damage>
  void lose_some(Damage damage) {
    auto now = dir / "now";
    fs::copy(local, now, fs::copy_options::recursive);
    fell();
    fs::remove_all(local);
    fs::rename(now, local);
    for (auto& file : fs::directory_iterator{local})
      if (file.path().extension() == ".log")
        damage(file.path(), file.file_size());
    start();
  }
  void expect_kept(const content& c, const bytes& data) {
    ASSERT_TRUE(ask<garbage>(domain_tree.keeper, collect_garbage{}));
    auto got = read_all(c.id, read_from::local);
    ASSERT_TRUE(got) << to_string(got.error());
    EXPECT_TRUE(*got == data);
  }
};

TEST_F(lost_rows, what_waits_in_a_bucket_stays_and_is_packed) {
  auto a = upload("small", small), b = upload("large", large);
  lose_all();
  expect_kept(a, small);
  expect_kept(b, large);
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<content>(a.id).state, content_state::active);
  EXPECT_EQ(get<content>(b.id).state, content_state::active);
}

TEST_F(lost_rows, no_block_is_deleted_while_damage_is_known_or_references_are_missing) {
  const auto unlisted = *cid_of({}, large);
  ASSERT_TRUE(blocks->put(unlisted, large));
  block_ledger ledger{records, blocks};
  const auto shared = *cid_of({}, small);
  ASSERT_TRUE(blocks->put(shared, small));
  ASSERT_TRUE(ledger.hold(content_id{"holder"}, shared));
  const auto expect_nothing_deleted = [&] {
    EXPECT_FALSE(ask<garbage>(domain_tree.keeper, collect_garbage{}).ok());
    EXPECT_FALSE(is_block_held(*records, unlisted.multihash()).ok());
    EXPECT_FALSE(ledger.needed_blocks()(unlisted.multihash()).ok());
    EXPECT_FALSE(ledger.release(content_id{"holder"}).ok());
    EXPECT_TRUE(blocks->has(unlisted) && blocks->has(shared));
  };
  const auto set_mark = [&](std::string_view value) {
    const records::local_mutation row{std::string{records::local_mark_table}, std::string{records::local_mark},
                                      std::string{value}};
    ASSERT_TRUE(records->local_write({&row, 1}, records::durability::lazy));
  };
  ASSERT_TRUE(records->remember_check(std::vector<records::damage>{{"local 000005.ldb", "The file is missing."}}));
  expect_nothing_deleted();
  ASSERT_TRUE(records->remember_check({}));
  set_mark(records::pins_are_left);
  expect_nothing_deleted();
  set_mark("");
  EXPECT_EQ(ledger.release(content_id{"holder"}).value_or(0), 1U);
  EXPECT_EQ(ask<garbage>(domain_tree.keeper, collect_garbage{})->blocks, 1U);
}

TEST_F(lost_rows, what_is_only_pinned_stays_pinned) {
  auto pinned = upload("pinned", large), gone = upload("gone", small);
  for (auto& c : {pinned, gone})
    ASSERT_TRUE(ask<pin>(domain_tree.keeper, add_pin{owner_id{"local"}, c.cid, true, "for ever"}));
  ASSERT_TRUE(tell(domain_tree.keeper, remove_pin{owner_id{"local"}, gone.cid}));
  for (auto& c : {pinned, gone})
    ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, c.id}));
  run();
  const auto before = *ask<pin_list>(domain_tree.keeper, list_pins{});
  lose_all();
  auto g = ask<garbage>(domain_tree.keeper, collect_garbage{});
  ASSERT_TRUE(g);
  auto after = ask<pin_list>(domain_tree.keeper, list_pins{});
  ASSERT_EQ(after->size(), 1u);
  EXPECT_EQ(after->front().name, "for ever");
  EXPECT_EQ(after->front().created, before.front().created);
  EXPECT_EQ(after->front().blocks, before.front().blocks);
  EXPECT_TRUE(blocks->has(pinned.cid));
  EXPECT_FALSE(blocks->has(gone.cid));
  ASSERT_TRUE(tell(domain_tree.keeper, remove_pin{owner_id{"local"}, pinned.cid}));
  EXPECT_FALSE(blocks->has(pinned.cid));
}

TEST_F(lost_rows, a_log_that_is_cut_off_takes_nothing_along) {
  std::vector<std::pair<content, bytes>> added;
  for (int i = 0; i < 8; ++i) {
    small.push_back(1);
    added.emplace_back(upload("small", small), small);
  }
  lose_some([](const fs::path& log, std::uintmax_t size) { fs::resize_file(log, size / 2); });
  for (auto& [c, data] : added)
    expect_kept(c, data);
}

TEST_F(lost_rows, a_hole_in_the_log_takes_nothing_along) {
  std::vector<std::pair<content, bytes>> added;
  for (int i = 0; i < 8; ++i) {
    small.push_back(1);
    added.emplace_back(upload("small", small), small);
    if (i % 2 == 0) {
      ASSERT_TRUE(ask<pin>(domain_tree.keeper, add_pin{owner_id{"local"}, added.back().first.cid, true, "for ever"}));
    }
  }
  lose_some([](const fs::path& log, std::uintmax_t size) {
    std::fstream io{log, std::ios::binary | std::ios::in | std::ios::out};
    const std::string hole(size / 4, '\0');
    io.seekp(static_cast<std::streamoff>(hole.size())).write(hole.data(), static_cast<std::streamsize>(hole.size()));
  });
  for (auto& [c, data] : added)
    expect_kept(c, data);
  for (auto& [c, data] : added)
    ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, c.id}));
  run();
  ASSERT_TRUE(ask<garbage>(domain_tree.keeper, collect_garbage{}));
  for (int i = 0; i < 8; i += 2)
    EXPECT_TRUE(blocks->has(added[i].first.cid)) << "its pin stands";
}

TEST_F(lost_rows, what_is_offloaded_later_is_read_from_its_providers) {
  auto c = upload("placed", large);
  ASSERT_TRUE(close_global());
  settle();
  lose_all();
  ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, c.id}));
  run();
  ASSERT_FALSE(blocks->has(c.cid));
  auto got = read_all(c.id, read_from::local_or_provider);
  ASSERT_TRUE(got) << to_string(got.error());
  EXPECT_TRUE(*got == large);
}

TEST_F(lost_rows, what_was_offloaded_is_read_from_its_providers_once_it_was_restored) {
  auto c = upload("placed", large);
  ASSERT_TRUE(close_global());
  settle();
  ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, c.id}));
  run();
  lose_all();
  ASSERT_TRUE(ask<content>(domain_tree.content, restore_content{{}, c.id}));
  ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, c.id}));
  run();
  auto got = read_all(c.id, read_from::local_or_provider);
  ASSERT_TRUE(got) << to_string(got.error());
  EXPECT_TRUE(*got == large);
}

TEST(copy_of_pins, is_as_long_as_its_pins_and_passes_over_what_was_torn) {
  temp_dir dir;
  const auto file = dir / "pins";
  const std::string value(100'000, 'x');
  pin_copy copy{file};
  EXPECT_TRUE(copy.read()->empty());
  for (int i = 0; i < 50; ++i)
    ASSERT_TRUE(copy.put("a key", value + std::to_string(i)));
  EXPECT_LT(fs::file_size(file), 3u << 20) << "each was 200 KB";
  ASSERT_TRUE(copy.put(std::string{"b\0\x01", 3}, {}));
  std::ofstream{file, std::ios::app} << "\n+61 62";
  ASSERT_TRUE(copy.put("c", "1"));
  ASSERT_TRUE(copy.remove("c"));
  EXPECT_EQ(*copy.read(), (pin_copy::pins{{"a key", value + "49"}, {std::string{"b\0\x01", 3}, ""}}));
}

TEST(copy_of_pins, is_read_however_long_it_is) {
  temp_dir dir;
  const auto file = dir / "pins";
  pin_copy copy{file};
  ASSERT_TRUE(copy.put("a", "1"));
  std::ofstream{file, std::ios::app} << "\n";
  fs::resize_file(file, (1u << 30) + 5); // damaged, and no bytes on the disk
  std::ofstream{file, std::ios::app} << "\n+62 32.";
  EXPECT_EQ(*copy.read(), (pin_copy::pins{{"a", "1"}, {"b", "2"}}));
}

} // namespace
} // namespace weir::test

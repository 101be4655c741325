// A store with an owner: readers only report, and no copy is deleted while it may be the last one.
#include "tests/storage/blocks/block_store_fixture.hpp"
#include "tests/storage/blocks/pack_fixture.hpp"
#include "tests/support/bad_sector.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

struct owned_store : test::store_with_packs {
  const cid id = test::id_of(2);
  const bytes data = test::block(2);
  std::vector<cid> reported;
  bool is_needed = true;

  void SetUp() override { take_ownership(); }

  void take_ownership() {
    store->set_owner([this] { return is_needed && !store->has(id); });
    store->on_damage([this](const cid& block, const std::string&) { reported.push_back(block); });
  }

  std::filesystem::path put_loose() {
    EXPECT_TRUE(store->put(id, data));
    return test::file_of(path, id);
  }

  std::filesystem::path put_packed() {
    EXPECT_TRUE(import(0, 5));
    return store->packs().at(0).file;
  }

  void expect_only_a_report(const std::filesystem::path& file, int number) {
    const test::bad_sector sector{file, as_text(data), number};
    EXPECT_EQ(store->get(id).error().code, errc::corrupt);
    EXPECT_EQ(reported, std::vector{id});
    EXPECT_TRUE(store->has(id));
    EXPECT_EQ(store->stat()->quarantined, 0);
  }

  void expect_return_after_a_fault(const std::filesystem::path& file) {
    test::bad_sector sector{file, as_text(data)};
    const auto during = store->review(id);
    EXPECT_TRUE(during->was_damaged && !during->is_served);
    EXPECT_FALSE(store->has(id));
    sector.reads_left = 0;
    EXPECT_TRUE(store->review(id)->is_served);
    EXPECT_TRUE(serves(2));
  }
};

TEST_F(owned_store, a_reader_of_an_unreadable_loose_block_only_reports_it) {
  expect_only_a_report(put_loose(), EIO);
}

TEST_F(owned_store, a_reader_of_an_unreadable_packed_block_only_reports_it) {
  expect_only_a_report(put_packed(), EIO);
}

TEST_F(owned_store, a_reader_of_wrong_bytes_only_reports_them) {
  expect_only_a_report(put_packed(), 0);
}

TEST_F(owned_store, one_wrong_read_is_not_damage) {
  test::bad_sector sector{put_loose(), as_text(data), 0};
  sector.reads_left = 1;
  EXPECT_TRUE(serves(2));
  EXPECT_EQ(sector.failed_reads, 1);
  EXPECT_TRUE(reported.empty());
}

TEST_F(owned_store, a_lack_of_memory_is_not_damage) {
  const test::bad_sector sector{put_packed(), as_text(data), ENOMEM};
  EXPECT_EQ(store->get(id).error().code, errc::io);
  EXPECT_FALSE(store->review(id));
  EXPECT_FALSE(store->put(id, data));
  EXPECT_TRUE(reported.empty());
  EXPECT_TRUE(store->has(id));
}

TEST_F(owned_store, a_loose_block_returns_when_the_disk_reads_it_again) {
  expect_return_after_a_fault(put_loose());
}

TEST_F(owned_store, a_packed_block_returns_when_the_disk_reads_it_again) {
  expect_return_after_a_fault(put_packed());
}

TEST_F(owned_store, a_repair_brings_an_intact_block_back_from_quarantine) {
  {
    const test::bad_sector sector{put_loose(), as_text(data)};
    EXPECT_EQ(store->check_all()->damaged.size(), 1);
  }
  reopen();
  take_ownership();
  ASSERT_FALSE(store->has(id));
  ASSERT_TRUE(store->check_all({.repair = true}));
  EXPECT_TRUE(serves(2));
}

TEST_F(owned_store, a_check_goes_on_behind_an_unreadable_sector) {
  const test::bad_sector sector{put_packed(), as_text(data)};
  const auto found = store->check_all();
  ASSERT_TRUE(found) << to_string(found.error());
  EXPECT_EQ(found->damaged, std::vector{cid::v1(codec::raw, id.multihash())});
  EXPECT_EQ(found->blocks, 4);
}

TEST_F(owned_store, a_compaction_keeps_the_pack_of_an_unreadable_block_until_that_is_not_needed) {
  const auto file = put_packed();
  const test::bad_sector sector{file, as_text(data)};
  for (int start = 0; start < 2; ++start) {
    EXPECT_EQ(store->compact(keeping(1, 3))->packs, 0);
    EXPECT_TRUE(std::filesystem::exists(file));
    EXPECT_TRUE(store->check_all({.repair = true}));
    EXPECT_TRUE(std::filesystem::exists(file));
    reopen();
    take_ownership();
  }
  is_needed = false;
  EXPECT_EQ(store->compact(keeping(1, 2))->packs, 1);
  EXPECT_FALSE(std::filesystem::exists(file));
  EXPECT_TRUE(serves(1));
}

TEST_F(owned_store, a_piece_stays_while_it_has_the_only_copy_of_an_unreadable_block) {
  const auto file = car("piece.car", 0, 5);
  ASSERT_TRUE(store->add_pack(file));
  test::bad_sector sector{file, as_text(data)};
  EXPECT_EQ(store->drop_pack(file, keeping(2, 3)).error().code, errc::precondition);
  sector.reads_left = 0;
  ASSERT_TRUE(store->review(id)->is_served);
  ASSERT_TRUE(store->drop_pack(file, keeping(2, 3)));
  EXPECT_TRUE(serves(2));
}

} // namespace
} // namespace weir

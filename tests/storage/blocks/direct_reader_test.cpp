#include "storage/blocks/direct_reader.hpp"

#include "storage/support/file.hpp"
#include "tests/storage/blocks/pack_fixture.hpp"
#include "tests/support/cold_file_system.hpp"
#include "tests/support/crc_checksum.hpp"
#include "tests/support/noise.hpp"

namespace weir {
namespace {

using namespace std::chrono_literals;

TEST(direct_reader, pauses_after_two_slow_samples_and_tries_again) {
  direct_reader reader;
  for (const auto took : {1000ms, 1ms, 1000ms}) {
    reader.record(direct_reader::sample_bytes, took);
    EXPECT_TRUE(reader.accepts(1));
  }
  reader.record(direct_reader::sample_bytes, 1000ms);
  EXPECT_FALSE(reader.accepts(direct_reader::pause_bytes - 1));
  EXPECT_FALSE(reader.accepts(1));
  EXPECT_TRUE(reader.accepts(1));
}

TEST(direct_reader, pauses_after_a_failure) {
  direct_reader reader;
  bytes out;
  EXPECT_FALSE(reader.read(-1, 0, 10, out));
  EXPECT_FALSE(reader.accepts(1));
}

/// One run of leaves in a pack that the page cache lacks. Each begins at another place in its page.
struct uncached_run : test::store_with_packs {
  void SetUp() override {
    store_with_packs::SetUp();
    how.checksum = test::crc_checksum;
    reopen();
    static std::size_t extra = 0; // other offsets for each test, because announcements outlive a store
    extra += 101;
    const auto writer = store->pack_writer();
    for (std::size_t i = 0; i < max_expected_blocks; ++i) {
      leaves.push_back(test::noise((64 << 10) + extra + 317 * i, i));
      ids.push_back(*cid_of({}, leaves.back()));
      ASSERT_TRUE(writer->put(ids.back(), leaves.back()));
    }
    ASSERT_TRUE(writer->commit());
    if (!open_descriptor(store->packs().back().file, O_RDONLY | O_DIRECT))
      GTEST_SKIP() << "The file system has no direct I/O.";
  }

  /// Announces and reads the leaves. Returns whether all came past the page cache; otherwise none did.
  bool is_read_directly(std::uint64_t cached_bytes = 0) {
    test::cold_file_system disk;
    disk.cached = cached_bytes;
    const file_system_scope scope{disk};
    store->expect(ids);
    for (std::size_t i = 0; i < ids.size(); ++i)
      EXPECT_EQ(store->get(ids[i]).value_or({}), leaves[i]) << i;
    EXPECT_NE(disk.direct == 0, disk.buffered == 0);
    return disk.direct != 0;
  }

  std::vector<bytes> leaves;
  std::vector<cid> ids;
};

TEST_F(uncached_run, bypasses_the_cache_the_first_time_only) {
  EXPECT_TRUE(is_read_directly());
  EXPECT_FALSE(is_read_directly());
}

TEST_F(uncached_run, comes_from_the_cache_if_it_is_there) {
  EXPECT_FALSE(is_read_directly(UINT32_MAX));
}

TEST_F(uncached_run, is_read_ahead_if_it_is_out_of_order) {
  std::swap(ids.at(3), ids.at(9));
  std::swap(leaves.at(3), leaves.at(9));
  EXPECT_FALSE(is_read_directly());
}

TEST_F(uncached_run, is_checked_like_any_other_read) {
  std::fstream{store->packs().back().file, std::ios::in | std::ios::out}.seekp(1000).write("damage", 6);
  test::cold_file_system disk;
  const file_system_scope scope{disk};
  store->expect(ids);
  const auto block = store->get(ids.front());
  ASSERT_FALSE(block);
  EXPECT_EQ(block.error().code, errc::corrupt);
  EXPECT_GT(disk.direct, 0U);
}

} // namespace
} // namespace weir

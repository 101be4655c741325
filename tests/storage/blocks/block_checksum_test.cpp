// Which reads trust the stored checksum. A checksum that ignores the bytes makes that visible.
#include "storage/blocks/pack_index.hpp"
#include "tests/storage/blocks/pack_fixture.hpp"
#include "tests/support/crc_checksum.hpp"

namespace weir {
namespace {

block_checksum constant_checksum(bytes_view, bytes_view) {
  return {1};
}

struct block_checksums : test::store_with_packs {
  const bytes data = bytes(min_checksummed_block, 'x');
  const cid id = *cid_of({}, data);

  void use(block_checksum_function checksum) {
    how.checksum = checksum;
    reopen();
  }

  void upload_with(block_checksum_function checksum) {
    use(checksum);
    const auto writer = store->pack_writer();
    ASSERT_TRUE(writer->put(id, data) && writer->commit());
  }

  void flip_bit() const { std::fstream{store->packs().back().file, std::ios::in | std::ios::out}.seekp(1000).put('y'); }

  errc read_error() const {
    const auto block = store->get(id);
    return block ? errc::none : block.error().code;
  }
};

TEST_F(block_checksums, damage_is_found_after_a_good_read) {
  upload_with(test::crc_checksum);
  EXPECT_EQ(*store->get(id), data);
  flip_bit();
  EXPECT_EQ(read_error(), errc::corrupt);
  EXPECT_EQ(read_error(), errc::not_found);
}

TEST_F(block_checksums, an_upload_stores_it_and_a_check_ignores_it) {
  upload_with(constant_checksum);
  flip_bit();
  reopen();
  EXPECT_EQ(read_error(), errc::none);
  EXPECT_FALSE(store->check(id));
}

TEST_F(block_checksums, a_scrub_ignores_it) {
  upload_with(constant_checksum);
  flip_bit();
  EXPECT_EQ(store->check_all()->damaged.size(), 1U);
}

TEST_F(block_checksums, packing_ignores_it) {
  upload_with(constant_checksum);
  flip_bit();
  bytes out;
  EXPECT_FALSE(store->get_hashed(std::array{&id}, {&out, 1}));
}

TEST_F(block_checksums, a_read_replaces_one_that_is_missing_or_wrong) {
  upload_with(nullptr);
  for (const auto checksum : {test::crc_checksum, constant_checksum}) {
    use(checksum);
    EXPECT_EQ(*store->get(id), data);
  }
  flip_bit();
  reopen();
  EXPECT_EQ(read_error(), errc::none);
}

TEST_F(block_checksums, a_damaged_block_gets_none) {
  upload_with(nullptr);
  flip_bit();
  use(constant_checksum);
  EXPECT_EQ(read_error(), errc::corrupt);
}

TEST_F(block_checksums, it_is_removed_with_the_last_place) {
  const auto index = *pack_index::open(folder / "index");
  const pack_index::checksum_row row{std::string{as_text(id.multihash())}, {1}};
  for (const auto pack : {1U, 2U})
    ASSERT_TRUE(index->add_now(id.multihash(), {pack, 0, min_checksummed_block}));
  index->store_checksums({&row, 1});
  ASSERT_TRUE(index->remove_pack(1));
  EXPECT_TRUE(index->has_checksum(row));
  ASSERT_TRUE(index->remove_pack(2));
  index->store_checksums({&row, 1});
  EXPECT_FALSE(index->has_checksum(row));
}

} // namespace
} // namespace weir

// The attached offsets of a compressed pack stand in for a scan only if they name every block.
#include "storage/encrypted/listed_blocks.hpp"

#include "storage/car/car_file.hpp"
#include "storage/encrypted/attachments.hpp"
#include "storage/frames/seek_table.hpp"
#include "tests/storage/blocks/pack_fixture.hpp"
#include "tests/storage/encrypted/compression_fixture.hpp"

#include <gtest/gtest.h>

namespace weir::encrypted {
namespace {

struct listed_blocks : test::store_with_packs {
  using offsets = std::vector<block_offset>;
  static constexpr int count = 600;
  const bytes data = test::car_of(0, count);
  const std::filesystem::path file = folder / "piece.plain";

  void SetUp() override {
    how.list_pack = list_attached_blocks;
    reopen();
  }

  offsets scanned(const bytes& plain) const {
    test::write_file(folder / "scanned.car", plain);
    offsets found;
    for (const auto& entry : index_car(folder / "scanned.car", true).value_or({}).entries)
      found.push_back({entry.id, entry.offset, entry.size});
    return found;
  }

  bytes with_offsets(const offsets& blocks) const {
    const segment_source car{data.size(), [this](const byte_sink& out) { return out(data); }};
    const auto source =
        with_attachments(car, {attachment_of(attachment_kind::name_list, bytes((1 << 20) + 1, 7)),
                               attachment_of(attachment_kind::block_offsets, *encode_block_offsets(blocks))});
    bytes plain;
    EXPECT_TRUE(source->produce([&plain](bytes_view part) {
      plain.insert(plain.end(), part.begin(), part.end());
      return status{};
    }));
    return plain;
  }

  static std::optional<offsets> list(const bytes& plain) {
    const auto read = [&plain](std::uint64_t offset, std::span<std::uint8_t> out) -> status {
      if (offset + out.size() > plain.size())
        return fail(errc::corrupt);
      std::ranges::copy(bytes_view{plain}.subspan(offset, out.size()), out.begin());
      return {};
    };
    offsets found;
    const bool has_list = *list_attached_blocks(read, plain.size(), [&](const cid& id, auto offset, auto size) {
      found.push_back({id, offset, size});
      return status{};
    });
    EXPECT_TRUE(has_list || found.empty());
    return has_list ? std::optional{found} : std::nullopt;
  }
};

TEST_F(listed_blocks, are_those_that_a_scan_finds) {
  const auto plain = with_offsets(scanned(data));
  ASSERT_EQ(scanned(plain).size(), count + 4U);
  EXPECT_TRUE(list(plain) == scanned(plain));
}

TEST_F(listed_blocks, are_refused_if_one_is_missing_or_the_list_is_damaged) {
  for (const int missing : {0, 300, count - 1}) {
    auto blocks = scanned(data);
    blocks.erase(blocks.begin() + missing);
    EXPECT_FALSE(list(with_offsets(blocks))) << missing;
  }
  auto damaged = with_offsets(scanned(data));
  damaged[damaged.size() - directory_frame_size - 100] ^= 1;
  EXPECT_FALSE(list(damaged));
  EXPECT_FALSE(list(data));
}

TEST_F(listed_blocks, give_way_to_a_scan_when_a_pack_is_added_and_dropped) {
  test::write_file(file, test::compressed_pack_of(with_offsets({})));
  ASSERT_TRUE(store->add_pack(file, false));
  ASSERT_TRUE(store->drop_pack(file, keeping(200, 300)));
  EXPECT_EQ(listed(), 100);
}

TEST_F(listed_blocks, leave_the_loose_copy_of_a_block_in_a_damaged_frame) {
  auto pack = test::compressed_pack_of(with_offsets(scanned(data)));
  pack[seek_table::decode(pack, pack.size())->stored_extent(1).offset + 100] ^= 1;
  test::write_file(file, pack);
  for (const int i : {0, 300})
    ASSERT_TRUE(store->put(test::id_of(i), test::block(i)));
  ASSERT_TRUE(store->add_pack(file, false));
  EXPECT_EQ(test::loose_files(path), 1);
  EXPECT_TRUE(serves(0) && serves(300) && serves(count - 1));
  ASSERT_TRUE(store->drop_pack(file, keeping(0, count)));
  EXPECT_TRUE(serves(0) && serves(300) && serves(count - 1));
}

} // namespace
} // namespace weir::encrypted

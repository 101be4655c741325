#include "storage/encrypted/attachments.hpp"

#include "storage/blocks/block_store.hpp"
#include "storage/car/car_writer.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/storage/encrypted/encrypted_fixture.hpp"

namespace weir::encrypted {

namespace {

/// A CAR of three raw blocks.
struct data_car_sample {
  data_car_sample() {
    car_writer car{test::collect_into(data)};
    EXPECT_TRUE(car.start({*cid_of({}, test::noise(0, 0))}));
    for (const std::size_t size : {0, 100, 70'000}) {
      const auto id = *cid_of({}, test::noise(size, size));
      car_position position;
      EXPECT_TRUE(car.append(id, test::noise(size, size), &position));
      blocks.push_back({id, position.offset, position.size});
    }
  }

  bytes with(std::vector<attachment> attachments) const {
    const auto source = *with_attachments(test::memory_source(data), std::move(attachments));
    bytes plain;
    EXPECT_TRUE(source.produce(test::collect_into(plain)));
    EXPECT_EQ(plain.size(), source.size);
    return plain;
  }

  bytes data;
  std::vector<block_offset> blocks;
};

result<std::vector<block_offset>> decode_all_offsets(bytes_view encoded, std::uint64_t data_size) {
  std::vector<block_offset> blocks;
  WEIR_CHECK(decode_block_offsets(encoded, data_size, [&](const block_offset& block) {
    blocks.push_back(block);
    return status{};
  }));
  return blocks;
}

TEST(attachments, are_found_from_a_piece_and_an_identity_alone) {
  const data_car_sample car;
  const auto catalog_keys = test::age_keys(3);
  const auto part = *age::encrypt(test::noise(1'200'000, 1), catalog_keys[0]);
  const test::encrypted_sample piece{
      car.with({attachment_of(attachment_kind::block_offsets, *encode_block_offsets(car.blocks)),
                attachment_of(attachment_kind::catalog, part)})};
  EXPECT_EQ(piece.plain.size(), plain_size_of(car.data.size(), car.blocks, part.size()));

  const auto reader = *piece_reader::open(test::memory_reader(piece.outer), piece.outer.size(), piece.keys);
  const auto plain = reader.plain_reader(test::memory_reader(piece.outer));
  const auto directory = *read_directory(plain, reader.envelope().plain_size);
  EXPECT_EQ(directory.data_size, car.data.size());
  ASSERT_EQ(directory.entries.size(), 2u);
  EXPECT_EQ(directory.entries[0].kind, attachment_kind::block_offsets);
  EXPECT_EQ(directory.entries[1].kind, attachment_kind::catalog);
  bytes offsets, catalog;
  ASSERT_TRUE(read_attachment(plain, directory.entries[0], test::collect_into(offsets)));
  EXPECT_TRUE(decode_all_offsets(offsets, directory.data_size).value_or({}) == car.blocks);
  age::decryptor decryptor{catalog_keys, test::collect_into(catalog)};
  ASSERT_TRUE(read_attachment(plain, directory.entries[1], [&](bytes_view data) { return decryptor.write(data); }));
  ASSERT_TRUE(decryptor.finish());
  EXPECT_TRUE(catalog == test::noise(1'200'000, 1));
}

TEST(attachments, leave_the_plain_car_a_valid_pack) {
  const data_car_sample car;
  const test::temp_dir folder;
  const auto plain = car.with({attachment_of(attachment_kind::block_offsets, *encode_block_offsets(car.blocks))});
  EXPECT_EQ(plain.size(), plain_size_of(car.data.size(), car.blocks));
  test::put_file(folder / "pack", plain);
  const auto store = *block_store::open(folder / "blocks");
  ASSERT_TRUE(store->add_pack(folder / "pack"));
  for (const auto& block : car.blocks) {
    bytes data;
    ASSERT_TRUE(store->get(block.id, data));
    EXPECT_TRUE(data == test::slice_of(plain, block.offset, block.size));
  }
  EXPECT_EQ(read_directory(*open_range_reader(folder / "pack"), plain.size())->data_size, car.data.size());
}

TEST(attachments, round_trip_around_block_boundaries) {
  const data_car_sample car;
  for (const std::size_t size : {0, 1, 91, 92, 1 << 20, (1 << 20) + 1}) {
    const auto content = test::noise(size, size);
    const auto plain = car.with({attachment_of(static_cast<attachment_kind>(200), content)});
    const auto entry = read_directory(test::memory_reader(plain), plain.size())->entries.at(0);
    auto frames = test::slice_of(plain, entry.frames.offset, entry.frames.size);
    EXPECT_TRUE(*decode_attachment(entry, frames) == content) << size;
    if (size == 0)
      continue;
    frames.back() ^= 1;
    EXPECT_EQ(test::error_code_of(decode_attachment(entry, frames)), errc::corrupt);
    frames.pop_back();
    EXPECT_EQ(test::error_code_of(decode_attachment(entry, frames)), errc::corrupt);
  }
}

TEST(attachments, fill_the_given_room_and_no_more) {
  for (const std::uint64_t base : {0, 16'300, 1 << 20, 5 << 20})
    for (auto room = base; room < base + 300; ++room) {
      ASSERT_LE(attachment_frames_size(max_attachment_size(room)), room);
      ASSERT_GT(attachment_frames_size(max_attachment_size(room) + 1), room);
    }
}

TEST(attachments, refuse_bad_input) {
  const data_car_sample car;
  EXPECT_EQ(test::error_code_of(read_directory(test::memory_reader(car.data), car.data.size())), errc::not_found);
  const auto plain = car.with({attachment_of(attachment_kind::catalog, bytes(500))});
  EXPECT_EQ(test::error_code_of(decode_directory(bytes_view{plain}.last(directory_frame_size), 600)), errc::malformed);
  EXPECT_EQ(test::error_code_of(with_attachments({}, std::vector<attachment>(max_attachments + 1))), errc::too_large);
  for (const std::uint64_t declared : {499, 501}) {
    auto wrong = attachment_of(attachment_kind::catalog, bytes(500));
    wrong.content.size = declared;
    bytes out;
    EXPECT_EQ(
        test::error_code_of(with_attachments(test::memory_source(car.data), {wrong})->produce(test::collect_into(out))),
        errc::changed);
  }
}

TEST(block_offsets, refuse_bad_input) {
  data_car_sample car;
  auto encoded = *encode_block_offsets(car.blocks);
  EXPECT_EQ(test::error_code_of(decode_all_offsets(encoded, car.data.size() - 1)), errc::malformed);
  encoded.pop_back();
  EXPECT_EQ(test::error_code_of(decode_all_offsets(encoded, car.data.size())), errc::malformed);
  encoded[0] = 2;
  EXPECT_EQ(test::error_code_of(decode_all_offsets(encoded, car.data.size())), errc::unsupported);
  std::swap(car.blocks[1], car.blocks[2]);
  EXPECT_EQ(test::error_code_of(encode_block_offsets(car.blocks)), errc::invalid_argument);
}

} // namespace

} // namespace weir::encrypted

#include "storage/car/car_parser.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/unixfs/file_reader.hpp"
#include "tests/storage/encrypted/encrypted_fixture.hpp"

#include <random>

namespace weir::encrypted {

namespace {

using test::encrypted_sample;
using test::error_code_of;
using test::memory_reader;
using test::memory_source;
using test::noise;
using test::slice_of;

constexpr std::size_t three_groups = (2 << 20) + 100'000;

/// The UnixFS file of an outer CAR, read by code that knows nothing of its layout.
result<bytes> extract_outer_file(const bytes& car, const cid& root) {
  memory_blocks blocks;
  car_parser parser{[&](const cid& id, bytes_view block, const car_position&) { return blocks.put(id, block); }};
  WEIR_CHECK(parser.feed(car));
  WEIR_CHECK(parser.finish());
  EXPECT_EQ(*parser.roots(), std::vector{root});
  bytes file;
  WEIR_CHECK(unixfs::read_file(blocks, root, 0, car.size(), test::collect_into(file)));
  return file;
}

TEST(encrypted_piece, is_an_ordinary_car_of_one_age_file) {
  for (const std::size_t size : {1, 65535, 65536, 65537, 130'000, 1 << 20, (1 << 20) + 1, 2'200'000}) {
    SCOPED_TRACE(size);
    const encrypted_sample piece{noise(size, size)};
    EXPECT_EQ(piece.outer.size(), outer_size(size));
    EXPECT_TRUE(test::whole_file(piece.folder / "pack") == piece.plain);
    const auto commitment = commp_of(piece.outer);
    EXPECT_EQ(piece.built.id, piece_cid_v1(commitment.root));
    EXPECT_EQ(piece.built.padded_size, commitment.padded_size);
    EXPECT_EQ(piece.built.envelope.root.codec(), codec::dag_pb); // `car extract` skips a raw root.
    EXPECT_NE(piece.outer.back(), 0);                            // The filling can be cut off without a record.
    const auto file = extract_outer_file(piece.outer, piece.built.envelope.root);
    ASSERT_TRUE(file) << to_string(file.error());
    EXPECT_TRUE(age::decrypt(*file, piece.keys).value_or({}) == piece.plain);
    EXPECT_TRUE(piece.decrypt(piece.outer).value_or({}) == piece.plain);
  }
}

TEST(encrypted_piece, is_filled_with_zeros_to_the_minimum_size) {
  const encrypted_sample piece{noise(1000, 1), {.least = 256 << 10}};
  bytes filled(unpadded_size_of(256 << 10), 0xff);
  ASSERT_TRUE(piece.regenerator()->read(0, filled));
  EXPECT_EQ(piece.built.padded_size, 256u << 10);
  EXPECT_EQ(piece.built.id, piece_cid_v1(commp_of(filled).root));

  test::put_file(piece.folder / "download", filled);
  bytes plain;
  const auto found = decrypt_piece(piece.folder / "download", piece.keys, test::collect_into(plain));
  ASSERT_TRUE(found);
  EXPECT_TRUE(*found == piece.built.envelope);
  EXPECT_EQ(plain, piece.plain);
}

TEST(encrypted_piece, reveals_neither_its_data_nor_its_recipient) {
  const encrypted_sample one{bytes(5000, 'x')}, two{bytes(5000, 'x')};
  EXPECT_NE(one.built.id, two.built.id);
  EXPECT_EQ(as_text(one.outer).find("xxxxxxxx"), std::string_view::npos);
  EXPECT_EQ(as_text(one.outer).find(as_text(one.keys[0].reveal_recipient())), std::string_view::npos);
}

TEST(encrypted_piece, leaves_no_file_when_its_source_fails) {
  const test::temp_dir folder;
  const auto data = noise(1000, 1);
  const auto write = [&](const segment_source& source) {
    const auto code = error_code_of(write_piece(source, test::age_keys()[0], folder / "cids", folder / "pack"));
    EXPECT_TRUE(std::filesystem::is_empty(folder.path()));
    return code;
  };
  EXPECT_EQ(write({999, memory_source(data).produce}), errc::changed);
  EXPECT_EQ(write({1001, memory_source(data).produce}), errc::changed);
  EXPECT_EQ(write({1000, [](const byte_sink&) -> status { return fail(errc::cancelled); }}), errc::cancelled);
}

TEST(encrypted_piece, serves_and_reads_seeded_ranges) {
  const encrypted_sample piece{noise(three_groups, 1)};
  auto regenerator = *piece.regenerator();
  std::mt19937_64 random{1};
  const auto range_in = [&](const bytes& data) {
    const auto offset = random() % data.size();
    return extent{offset, std::min<std::uint64_t>(random() % (2u << random() % 21), data.size() - offset)};
  };
  const auto warm = *piece_reader::open(piece.outer, piece.keys);
  for (int round = 0; round < 60; ++round) {
    const auto outer = range_in(piece.outer), plain = range_in(piece.plain);
    bytes out(outer.size);
    ASSERT_TRUE(regenerator.read(outer.offset, out));
    ASSERT_TRUE(out == slice_of(piece.outer, outer.offset, outer.size)) << round;
    for (const auto& reader : {warm, *piece_reader::open(piece.outer, piece.keys)}) {
      out.assign(plain.size, 0);
      ASSERT_TRUE(reader.plain_reader(memory_reader(piece.outer))(plain.offset, out));
      ASSERT_TRUE(out == slice_of(piece.plain, plain.offset, plain.size)) << round;
    }
  }
}

TEST(piece_regenerator, reads_each_plain_byte_once_and_in_order) {
  const encrypted_sample piece{noise(three_groups, 1)};
  std::uint64_t next = 0;
  auto regenerator = piece_regenerator::open(piece.built.envelope, piece.keys, piece.folder / "cids",
                                             [&](std::uint64_t offset, std::span<std::uint8_t> out) {
                                               EXPECT_EQ(offset, next);
                                               next += out.size();
                                               return memory_reader(piece.plain)(offset, out);
                                             });
  bytes out(50'000);
  for (std::uint64_t offset = 0; offset < regenerator->size(); offset += out.size())
    ASSERT_TRUE(regenerator->read(offset, out));
  EXPECT_EQ(next, piece.plain.size());
}

TEST(piece_regenerator, releases_no_byte_of_a_changed_chunk) {
  encrypted_sample piece{noise(200'000, 1)};
  const auto leaf = outer_layout::of(piece.plain.size())->leaf_frame(1);
  auto regenerator = *piece.regenerator();
  piece.plain[2 * age::chunk_size - 1] ^= 1;
  bytes out(piece.outer.size());
  auto expected = slice_of(piece.outer, 0, leaf.offset);
  expected.resize(out.size());
  EXPECT_EQ(error_code_of(regenerator.read(0, out)), errc::corrupt);
  EXPECT_TRUE(out == expected);
  bytes one(1);
  EXPECT_EQ(error_code_of(regenerator.read(leaf.offset + 100, one)), errc::corrupt);
  // The failed chunk must not be mistaken for the one that was loaded before it.
  ASSERT_TRUE(regenerator.read(leaf.offset - 1, one));
  EXPECT_EQ(one[0], piece.outer[leaf.offset - 1]);

  // A list that is rebuilt from the changed bytes would approve them.
  const auto list = test::whole_file(piece.folder / "cids");
  EXPECT_EQ(error_code_of(
                rebuild_cid_list(memory_source(piece.plain), piece.built.envelope, piece.keys, piece.folder / "cids")),
            errc::corrupt);
  EXPECT_EQ(test::whole_file(piece.folder / "cids"), list);
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator{piece.folder.path()}, {}), 2);
}

TEST(piece_regenerator, stops_at_a_changed_chunk_in_any_position_of_a_batch) {
  constexpr std::uint64_t chunks = 19;
  encrypted_sample piece{noise(chunks * age::chunk_size - 7, 1)};
  for (std::uint64_t chunk = 0; chunk < chunks; ++chunk) {
    const auto leaf = outer_layout::of(piece.plain.size())->leaf_frame(chunk);
    auto regenerator = *piece.regenerator();
    piece.plain[chunk * age::chunk_size] ^= 1;
    bytes out(piece.outer.size()), rest(out.size() - leaf.end());
    auto expected = slice_of(piece.outer, 0, leaf.offset);
    expected.resize(out.size());
    EXPECT_EQ(error_code_of(regenerator.read(0, out)), errc::corrupt);
    EXPECT_TRUE(out == expected) << chunk;
    ASSERT_TRUE(regenerator.read(leaf.end(), rest));
    EXPECT_TRUE(rest == slice_of(piece.outer, leaf.end(), rest.size())) << chunk;
    piece.plain[chunk * age::chunk_size] ^= 1;
  }
}

TEST(piece_regenerator, detects_any_damage_to_the_cid_list_and_rebuilds_it) {
  const encrypted_sample piece{noise(70'000, 1)};
  const auto path = piece.folder / "cids";
  const auto list = test::whole_file(path);
  const auto serve = [&]() -> status {
    WEIR_TRY(auto regenerator, piece.regenerator());
    bytes out(piece.outer.size());
    return regenerator.read(0, out);
  };
  for (std::size_t i = 0; i < list.size(); ++i) {
    auto changed = list;
    changed[i] ^= 1;
    test::put_file(path, changed);
    EXPECT_EQ(error_code_of(serve()), errc::malformed) << i;
    test::put_file(path, slice_of(list, 0, i));
    EXPECT_EQ(error_code_of(serve()), errc::malformed) << i;
  }
  std::filesystem::remove(path);
  EXPECT_EQ(error_code_of(serve()), errc::not_found);
  const auto& recorded = piece.built.envelope;
  EXPECT_EQ(error_code_of(rebuild_cid_list(memory_source(piece.plain), recorded, test::age_keys(9), path)),
            errc::forbidden);
  ASSERT_TRUE(rebuild_cid_list(memory_source(piece.plain), recorded, piece.keys, path));
  EXPECT_EQ(test::whole_file(path), list);
  EXPECT_TRUE(serve());
}

TEST(piece_reader, fetches_one_leaf_for_a_small_read) {
  const encrypted_sample piece{noise(three_groups, 1)};
  const auto front = slice_of(piece.outer, 0, max_front_size(piece.built.padded_size));
  EXPECT_LT(front.size(), 2000u);
  const auto reader = *piece_reader::open(front, piece.keys, piece.built.envelope.root);
  EXPECT_TRUE(reader.envelope() == piece.built.envelope);
  for (const std::size_t ranges : {2, 1}) { // The second read has the node in its cache.
    const auto plan = *reader.plan({1'200'000, 100});
    ASSERT_EQ(plan.fetch.size(), ranges);
    std::vector<bytes> fetched;
    std::uint64_t total = 0;
    for (const auto& range : plan.fetch) {
      fetched.push_back(slice_of(piece.outer, range.offset, range.size));
      total += range.size;
    }
    EXPECT_LT(total, 66u << 10);
    auto wrong = fetched;
    wrong.back().back() ^= 1;
    EXPECT_EQ(error_code_of(reader.decrypt(plan, wrong)), errc::corrupt);
    wrong.back().pop_back();
    EXPECT_EQ(error_code_of(reader.decrypt(plan, wrong)), errc::corrupt);
    EXPECT_EQ(error_code_of(reader.decrypt(plan, {})), errc::corrupt);
    EXPECT_EQ(reader.decrypt(plan, fetched).value_or({}), slice_of(piece.plain, 1'200'000, 100));
  }
  EXPECT_EQ(error_code_of(reader.plan({three_groups, 1})), errc::invalid_range);
  EXPECT_EQ(error_code_of(reader.plan({1, ~std::uint64_t{0}})), errc::invalid_range);
}

TEST(piece_reader, refuses_every_changed_byte_and_every_truncation) {
  const encrypted_sample piece{noise(50, 1)};
  for (std::size_t i = 0; i < piece.outer.size(); ++i) {
    auto changed = piece.outer;
    changed[i] ^= 1;
    const auto code = error_code_of(piece.decrypt(changed));
    EXPECT_TRUE(code == errc::corrupt || code == errc::unsupported) << i;
    EXPECT_EQ(error_code_of(piece.decrypt(slice_of(piece.outer, 0, i))), errc::corrupt) << i;
  }
}

TEST(piece_reader, tells_other_pieces_from_damaged_ones) {
  const encrypted_sample piece{noise(50, 1)}, other{noise(50, 1)};
  EXPECT_EQ(error_code_of(piece_reader::open(piece.outer, test::age_keys(9))), errc::forbidden);
  EXPECT_EQ(error_code_of(piece.decrypt(other.outer, piece.built.envelope.root)), errc::corrupt);
  bytes plain_car;
  car_writer car{test::collect_into(plain_car)};
  ASSERT_TRUE(car.start({piece.built.envelope.root}));
  ASSERT_TRUE(car.append(piece.built.envelope.root, noise(40'000, 1)));
  EXPECT_EQ(error_code_of(piece_reader::open(slice_of(plain_car, 0, 1000), piece.keys)), errc::unsupported);
}

} // namespace

} // namespace weir::encrypted

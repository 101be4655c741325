#include "actors/model/catalog/part_items.hpp"
#include "storage/age/stream.hpp"
#include "tests/support/noise.hpp"

#include <gtest/gtest.h>

namespace weir::test {
namespace {

using namespace recovery;

struct catalog_part_format : testing::Test {
  age::identity key = *age::identity::from_bytes(noise(32, 1));
  part_header header{{3, "lineage", revision{4}, revision{9}, unix_ms{77}}, "devnet", {}, bucket_id{"b"}, {}};
  std::vector<mutation> rows{{table_id::contents, "large", noise_text(300'000, 2)},
                             {table_id::providers, "empty", std::string{}},
                             {table_id::buckets, "gone", std::nullopt}};

  bytes written(bool compresses_harder = false) {
    bytes file;
    auto writer = *part_writer::create(header, key, [&](bytes_view data) {
      file.insert(file.end(), data.begin(), data.end());
      return status{};
    });
    EXPECT_TRUE(writer.omit_indexes());
    EXPECT_TRUE(!compresses_harder || writer.compress_harder());
    EXPECT_TRUE(writer.add({table_id::cid_contents, "a reader skips this", std::string{}}));
    for (const auto& row : rows)
      EXPECT_TRUE(writer.add(row));
    EXPECT_TRUE(writer.add(extra_kind::ipns_key, "site", as_bytes("secret")));
    EXPECT_TRUE(writer.finish());
    EXPECT_FALSE(writer.add(rows[1]));
    return file;
  }

  errc error_of(const bytes& file, const part_visitor& visitor = {}) const {
    const auto produce = [&](const byte_sink& out) -> status {
      for (std::size_t at = 0; at < file.size(); at += 1000)
        WEIR_CHECK(out(bytes_view{file}.subspan(at, std::min<std::size_t>(1000, file.size() - at))));
      return {};
    };
    return recovery::read_part(produce, {&key, 1}, visitor).error().code;
  }
};

TEST_F(catalog_part_format, what_is_written_is_read) {
  rows.push_back({table_id::deals, "compressible", std::string(1 << 20, 'x')});
  std::string read_header, extra;
  std::vector<mutation> read_rows;
  const part_visitor visitor{[&](const part_header& h) { return read_header = *encode_item(h), status{}; },
                             [&](const mutation& row) { return read_rows.push_back(row), status{}; },
                             [&](extra_kind, std::string_view name, bytes_view data) {
                               return extra = std::string{name} + "=" + std::string{as_text(data)}, status{};
                             }};
  const auto file = written();
  EXPECT_EQ(error_of(file, visitor), errc::none);
  EXPECT_EQ(read_header, *encode_item(header));
  EXPECT_TRUE(read_rows == rows);
  EXPECT_EQ(extra, "site=secret");
  EXPECT_LT(file.size(), 320'000U);
}

TEST_F(catalog_part_format, harder_compression_finds_distant_repeats) {
  rows.push_back({table_id::placements, "again", rows[0].value});
  std::vector<mutation> read_rows;
  const auto file = written(true);
  EXPECT_EQ(error_of(file, {.row = [&](const mutation& row) { return read_rows.push_back(row), status{}; }}),
            errc::none);
  EXPECT_TRUE(read_rows == rows);
  EXPECT_LT(file.size(), 320'000U);
  EXPECT_GT(written().size(), 600'000U);
}

TEST_F(catalog_part_format, a_changed_or_truncated_part_and_another_key_are_refused) {
  const auto file = written();
  auto changed = file;
  changed[file.size() / 2] ^= 1;
  EXPECT_EQ(error_of(changed), errc::corrupt);
  EXPECT_EQ(error_of({file.begin(), file.end() - 1}), errc::corrupt);

  auto stream = *age::decrypt(file, {&key, 1});
  stream.push_back(0);
  EXPECT_EQ(error_of(*age::encrypt(stream, key)), errc::corrupt);
  stream.resize(stream.size() - 2);
  EXPECT_EQ(error_of(*age::encrypt(stream, key)), errc::corrupt);

  key = *age::identity::from_bytes(noise(32, 9));
  EXPECT_EQ(error_of(file), errc::forbidden);
}

TEST_F(catalog_part_format, an_unknown_table_is_too_new) {
  rows.push_back({static_cast<table_id>(255), "key", "value"});
  EXPECT_EQ(error_of(written()), errc::data_too_new);
}

TEST_F(catalog_part_format, the_header_comes_first_and_once_and_items_are_bounded) {
  const auto error_in = [](const std::string& stream) {
    const part_visitor none;
    item_decoder decoder{none};
    const auto read = decoder.write(as_bytes(stream));
    return (read ? decoder.finish() : read).error().code;
  };
  const auto first = *encode_item(header), row = *encode_item(rows[1]);
  EXPECT_EQ(error_in(first + row), errc::none);
  EXPECT_EQ(error_in(""), errc::corrupt);
  EXPECT_EQ(error_in(row + first), errc::corrupt);
  EXPECT_EQ(error_in(first + first), errc::corrupt);
  EXPECT_EQ(error_in(first + row.substr(0, 6)), errc::corrupt);
  EXPECT_EQ(error_in(first + "\x02\x7f\xff\xff\xff"), errc::too_large);

  const auto compressed = [](const std::string& items) { return *item_compressor{}.compress(items, true); };
  EXPECT_EQ(error_in(first + compressed(row + row)), errc::none);
  EXPECT_EQ(error_in(first + compressed(first)), errc::corrupt);
  EXPECT_EQ(error_in(first + compressed(row.substr(0, 6))), errc::corrupt);
  EXPECT_EQ(error_in(first + compressed(compressed(row))), errc::corrupt);
  EXPECT_EQ(error_in(first + *item_compressor{}.compress(*encode_item(rows[0]), false)), errc::corrupt);
}

} // namespace
} // namespace weir::test

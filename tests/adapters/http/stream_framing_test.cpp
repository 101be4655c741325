#include "adapters/http/stream_framing.hpp"

#include "storage/export/tar.hpp"

#include <gtest/gtest.h>

namespace weir::http {
namespace {

stream_framing framing_after(std::string_view format, std::string_view body) {
  auto framing = stream_framing::of(format).value();
  for (const char& byte : body)
    framing.advance(as_bytes(std::string_view{&byte, 1}));
  return framing;
}

TEST(stream_framing, the_format_follows_the_type_unless_it_is_named) {
  EXPECT_EQ(stream_framing::format_of({{"Content-Type", "application/vnd.ipld.car; version=1"}}), "car");
  EXPECT_EQ(stream_framing::format_of({{"Content-Type", "text/plain"}, {stream_format_field, "tar"}}), "tar");
  EXPECT_FALSE(stream_framing::of(stream_framing::format_of({{"Content-Type", "text/event-stream"}})));
}

TEST(stream_framing, a_tar_that_fails_anywhere_ends_inside_an_entry) {
  bytes archive;
  add_tar_header(archive, {tar_entry::kind::folder, "folder/", 0, {}});
  add_tar_header(archive, {tar_entry::kind::file, std::string(150, 'n'), 10, {}});
  const auto data_start = archive.size();
  archive.resize(data_start + 10, 'd');
  add_tar_padding(archive, 10);
  const std::string whole{as_text(archive)};
  for (std::size_t size = 0; size <= whole.size(); size += size % 64 < 2 ? 1 : 31) {
    const auto suffix = framing_after("tar", whole.substr(0, size)).failure_suffix();
    EXPECT_FALSE(framing_after("tar", whole.substr(0, size) + suffix).is_between_entries()) << size;
    EXPECT_TRUE(size < data_start || size >= data_start + 10 || suffix.empty()) << "it adds to a file at " << size;
  }
  EXPECT_TRUE(framing_after("tar", whole).is_cut());
  EXPECT_FALSE(framing_after("tar", whole + std::string(tar_end, '\0')).is_cut());
}

TEST(stream_framing, a_file_of_8_gib_has_its_size_in_a_pax_record) {
  constexpr std::uint64_t size = 8ULL << 30;
  bytes header;
  add_tar_header(header, {tar_entry::kind::file, std::string(100, 'n') + " size=1", size, {}});
  auto framing = framing_after("tar", as_text(header));
  const bytes part(1 << 20);
  for (std::uint64_t sent = 0; sent < size; sent += part.size()) {
    ASSERT_FALSE(framing.is_between_entries()) << sent;
    framing.advance(part);
  }
  EXPECT_TRUE(framing.is_between_entries());
}

TEST(stream_framing, records_that_fail_anywhere_end_inside_one) {
  const std::string car = "\3abc\x82\1" + std::string(130, 'd'),
                    records = "\7\3abc\x81\1\x82\1" + std::string(130, 'd');
  for (const auto& [format, whole] : {std::pair{"car", car}, std::pair{"records", records}}) {
    EXPECT_FALSE(framing_after(format, whole).is_cut()) << format;
    for (std::size_t size = 0; size <= whole.size(); ++size) {
      const auto suffix = framing_after(format, whole.substr(0, size)).failure_suffix();
      EXPECT_TRUE(framing_after(format, whole.substr(0, size) + suffix).is_cut()) << format << " " << size;
    }
  }
}

} // namespace
} // namespace weir::http

#include "storage/support/bulk_reader.hpp"

#include "tests/support/cold_file_system.hpp"
#include "tests/support/noise.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

/// A file that is longer than the ring and ends within a page.
struct bulk_reading : testing::Test {
  static constexpr std::size_t size = bulk_reader::least_direct + (3 << 20) + 777;
  static const bytes& data() {
    static const auto all = test::noise(size, 1);
    return all;
  }

  bulk_reading() {
    test::put_file(path, data());
    can_be_direct = set_direct(open_descriptor(path, O_RDONLY)->get(), true);
  }

  void begin(std::uint64_t at) {
    fd = *open_descriptor(path, O_RDONLY);
    reader.begin(fd.get(), at, size, path);
  }
  result<bytes> rest(std::size_t step = 1'000'003) {
    bytes all, part(step);
    for (;;) {
      WEIR_TRY(auto got, reader.read(part));
      all.insert(all.end(), part.begin(), part.begin() + static_cast<std::ptrdiff_t>(got));
      if (got < step)
        return all;
    }
  }
  bool gives_all_from(std::size_t at, std::size_t step = 1'000'003) {
    begin(at);
    auto got = rest(step);
    return got && std::ranges::equal(*got, bytes_view{data()}.subspan(at));
  }

  /// What happens to reads from the disk, in the place of their result.
  struct troubled : test::cold_file_system {
    std::function<int(int fd, std::uint64_t offset)> error_of = [](int, std::uint64_t) { return 0; };
    std::uint64_t gap = UINT64_MAX; ///< a byte that is not in memory
    ssize_t pread_cached(int fd, void* into, std::size_t count, std::uint64_t offset) override {
      return cold_file_system::pread_cached(fd, into, offset <= gap ? std::min(count, gap - offset) : count, offset);
    }
    ssize_t pread(int fd, void* into, std::size_t count, std::uint64_t offset) override {
      errno = error_of(fd, offset);
      return errno != 0 ? -1 : cold_file_system::pread(fd, into, count, offset);
    }
  };

  test::temp_dir folder;
  std::filesystem::path path = folder / "file";
  bool can_be_direct = false; ///< on the file system that the tests have
  troubled disk;
  file_system_scope use{disk};
  file_descriptor fd;
  bulk_reader reader;
};

TEST_F(bulk_reading, what_is_in_memory_does_not_come_from_the_disk) {
  disk.cached = size;
  EXPECT_TRUE(gives_all_from(0));
  EXPECT_FALSE(reader.missed());
  EXPECT_EQ(disk.direct + disk.buffered, 0u);
}

TEST_F(bulk_reading, a_gap_does_not_send_the_rest_to_the_disk) {
  disk.cached = size;
  disk.gap = 4096;
  EXPECT_TRUE(gives_all_from(0, 1 << 20));
  EXPECT_LT(disk.direct + disk.buffered, 1u << 20);
}

TEST_F(bulk_reading, a_large_file_is_read_once_and_past_the_cache) {
  EXPECT_TRUE(gives_all_from(0));
  EXPECT_TRUE(reader.missed());
  EXPECT_EQ(disk.direct + disk.buffered, size);
  EXPECT_EQ(disk.buffered, can_be_direct ? 777u : size);
}

TEST_F(bulk_reading, from_any_byte_and_in_any_steps) {
  EXPECT_TRUE(gives_all_from(4097, size)) << "more than the ring holds";
  disk.cached = 2'000'001;
  EXPECT_TRUE(gives_all_from(5, 65'537));
}

TEST_F(bulk_reading, a_short_rest_goes_through_the_cache) {
  EXPECT_TRUE(gives_all_from(size - bulk_reader::least_direct + 1));
  EXPECT_EQ(disk.direct, 0u);
}

TEST_F(bulk_reading, a_file_system_may_refuse_direct_reads) {
  disk.error_of = [](int fd, std::uint64_t) { return troubled::is_direct(fd) ? EINVAL : 0; };
  EXPECT_TRUE(gives_all_from(0));
}

TEST_F(bulk_reading, an_error_of_the_disk_is_told_with_the_path) {
  disk.error_of = [](int, std::uint64_t offset) { return offset >= (8 << 20) ? EIO : 0; };
  begin(0);
  auto got = rest();
  ASSERT_FALSE(got);
  EXPECT_EQ(got.error().code, errc::io);
  EXPECT_EQ(got.error().value, path);
  disk.error_of = [](int, std::uint64_t) { return 0; };
  EXPECT_TRUE(gives_all_from(0)) << "the next file has nothing to do with it";
}

TEST_F(bulk_reading, a_file_that_has_become_shorter_ends_there) {
  std::filesystem::resize_file(path, 9'000'001);
  begin(0);
  EXPECT_TRUE(std::ranges::equal(*rest(), bytes_view{data()}.first(9'000'001)));
  EXPECT_EQ(reader.left(), size - 9'000'001);
}

TEST_F(bulk_reading, a_file_can_be_left_before_its_end) {
  begin(0);
  bytes part(100);
  ASSERT_EQ(*reader.read(part), 100u);
  EXPECT_TRUE(gives_all_from(1 << 20));
}

} // namespace
} // namespace weir

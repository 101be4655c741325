// Chunks of uploads wait for each other to be hashed together: nobody may notice.
#include "actors/store/content/chunk_queue.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "tests/support/noise.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

struct uploaded_file {
  memory_blocks blocks;
  unixfs::file_importer importer{blocks};
  chunk_queue chunks{importer};
};

chunk a_chunk(std::size_t size, std::uint64_t seed) {
  return std::make_shared<const bytes>(test::noise(size, seed));
}

TEST(uploads, a_file_in_chunks_is_the_file) {
  uploaded_file file;
  memory_blocks blocks;
  unixfs::file_importer whole{blocks};
  for (std::size_t i = 0; i < 20; ++i) {
    const auto data = a_chunk(i == 19 ? 1000 : max_chunk, i + 1);
    ASSERT_TRUE(whole.write(*data));
    ASSERT_TRUE(file.chunks.write(data));
  }
  ASSERT_TRUE(file.chunks.flush());
  const auto made = file.importer.finish();
  ASSERT_TRUE(made);
  EXPECT_EQ(made->id, whole.finish()->id);
  EXPECT_EQ(made->size, 19 * max_chunk + 1000);
}

TEST(uploads, many_at_once_hold_little_back) {
  const auto data = a_chunk(max_chunk, 1);
  std::vector<std::unique_ptr<uploaded_file>> files;
  for (int i = 0; i < 100; ++i) {
    files.push_back(std::make_unique<uploaded_file>());
    ASSERT_TRUE(files.back()->chunks.write(data));
    EXPECT_LE(data.use_count(), 1 + 64);
  }
  files.clear(); // they broke off
  EXPECT_EQ(data.use_count(), 1);
}

} // namespace
} // namespace weir

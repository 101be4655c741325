#include "storage/vault/vault_store.hpp"

#include "tests/support/full_disk.hpp"
#include "tests/support/noise.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace weir::vaults {
namespace {

TEST(folder_vault, a_file_that_is_too_large_for_its_disk_goes_on_in_parts) {
  constexpr std::size_t max_file_size = (1 << 20) + 7;
  const test::temp_dir folder;
  const auto store = open_folder_vault(folder.path());
  ASSERT_TRUE(store->prepare());
  const auto data = test::noise(3'000'000, 1);
  const auto write = [&](std::size_t size) {
    const test::full_disk like_fat32{max_file_size};
    return store->write("pieces/a", [&](const auto& sink) { return sink(bytes_view{data}.first(size)); });
  };
  const auto files_on_disk = [&] {
    return std::ranges::distance(std::filesystem::directory_iterator{folder / "pieces"});
  };

  ASSERT_TRUE(write(data.size()));
  EXPECT_EQ(files_on_disk(), 3);
  EXPECT_EQ(*store->list("pieces"), (file_sizes{{"a", data.size()}}));
  for (const std::size_t offset : {std::size_t{0}, max_file_size - 1, max_file_size, 2 * max_file_size + 5}) {
    bytes read(data.size() - offset);
    ASSERT_TRUE(store->read("pieces/a", offset, read));
    EXPECT_TRUE(std::ranges::equal(read, bytes_view{data}.subspan(offset))) << offset;
  }
  bytes beyond(2);
  EXPECT_EQ(store->read("pieces/a", data.size() - 1, beyond).error().code, errc::corrupt);

  ASSERT_TRUE(write(max_file_size + 1));
  EXPECT_EQ(*store->list("pieces"), (file_sizes{{"a", max_file_size + 1}}));
  ASSERT_TRUE(store->remove("pieces/a"));
  EXPECT_EQ(files_on_disk(), 0);
}

} // namespace
} // namespace weir::vaults

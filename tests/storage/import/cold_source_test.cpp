// Sources that are not in the page cache: how they are read, and that it makes no difference to the pieces.
#include "storage/import/file_prefetcher.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "tests/storage/import/one_piece.hpp"
#include "tests/support/cold_file_system.hpp"
#include "tests/support/noise.hpp"
#include "tests/support/temp_dir.hpp"

#include <set>

#include <gtest/gtest.h>

namespace weir {
namespace {

/// Knows which files of a source were opened by their whole path, as only the prefetcher does, and which were read.
struct watched_source : test::cold_file_system {
  std::mutex mutex;
  std::condition_variable changed;
  std::set<std::string> fetched, read;
  std::size_t tenth_read_waits_for = 0; ///< fetched files
  std::size_t fetched_by_then = 0;

  static bool is_source(std::string_view path) { return path.ends_with(".source"); }

  int open(const char* path, int flags, mode_t mode) override {
    std::lock_guard held{mutex};
    if (is_source(path))
      fetched.insert(path);
    changed.notify_all();
    return file_system::open(path, flags, mode);
  }
  ssize_t pread(int fd, void* data, std::size_t size, std::uint64_t offset) override {
    const auto path = std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(fd)).string();
    if (std::unique_lock held{mutex}; is_source(path) && read.insert(path).second && read.size() == 10) {
      changed.wait_for(held, std::chrono::minutes{1}, [this] { return fetched.size() >= tenth_read_waits_for; });
      fetched_by_then = fetched.size();
    }
    return cold_file_system::pread(fd, data, size, offset);
  }
};

struct cold_source : testing::Test {
  /// In folders of ten.
  void put_files(std::size_t count, std::size_t size) {
    for (std::size_t i = 0; i < count; ++i)
      test::put_file(folder / ("in/" + std::to_string(i / 10) + "/" + std::to_string(i) + ".source"),
                     test::noise(size, i));
  }

  test::temp_dir folder;
  watched_source disk;
  memory_blocks blocks;
};

TEST_F(cold_source, a_large_file_is_read_once_and_gives_the_same_piece) {
  const auto size = bulk_reader::least_direct + (2 << 20) + 5;
  test::put_file(folder / "in", test::noise(size, 1));
  const bool can_be_direct = set_direct(open_descriptor(folder / "in", O_RDONLY)->get(), true);
  for (const auto& how : {unixfs::unixfs_v1_2025(), unixfs::unixfs_v0_2015()}) {
    const auto warm = *test::import_to_car(folder / "in", folder / "warm.car", {.how = how});
    test::cold_file_system cold;
    file_system_scope use{cold};
    EXPECT_EQ(test::import_to_car(folder / "in", folder / "cold.car", {.how = how})->commp, warm.commp);
    EXPECT_EQ(cold.direct + cold.buffered, size);
    EXPECT_EQ(cold.buffered, can_be_direct ? 5 : size);
  }
}

TEST_F(cold_source, files_of_other_folders_are_fetched_while_one_is_waited_for_but_not_all) {
  put_files(2 * file_prefetcher::most_names, 10);
  const auto warm = *import_tree(folder / "in", blocks);
  disk.tenth_read_waits_for = file_prefetcher::most_names * 9 / 10; // the other names are folders
  file_system_scope use{disk};
  EXPECT_EQ(import_tree(folder / "in", blocks)->id, warm.id);
  EXPECT_GE(disk.fetched_by_then, disk.tenth_read_waits_for);
  EXPECT_LE(disk.fetched_by_then, file_prefetcher::most_names);
}

TEST_F(cold_source, nothing_is_fetched_of_a_source_that_is_in_memory) {
  put_files(100, 10);
  disk.cached = 10;
  file_system_scope use{disk};
  ASSERT_TRUE(import_tree(folder / "in", blocks));
  EXPECT_TRUE(disk.fetched.empty());
}

TEST_F(cold_source, one_file_that_is_not_in_memory_has_few_others_fetched) {
  put_files(200, 10);
  test::put_file(folder / "in/0/0.source", test::noise(11, 1));
  disk.cached = 10;
  file_system_scope use{disk};
  ASSERT_TRUE(import_tree(folder / "in", blocks));
  EXPECT_LE(disk.fetched.size(), 16u);
}

TEST_F(cold_source, small_files_in_finished_pieces_are_not_read_again) {
  put_files(100, 1000);
  piece_set_options options{.piece_size = 64 << 10};
  auto stopped = options;
  bool one = false;
  stopped.finished = [&](auto&) { one = true; };
  stopped.import.go_on = [&](auto&) { return one ? status{fail(errc::cancelled)} : status{}; };
  ASSERT_FALSE(import_to_pieces(folder / "in", folder / "out", stopped));
  const auto whole = *import_to_pieces(folder / "in", folder / "whole", options);
  file_system_scope use{disk};
  EXPECT_TRUE(import_to_pieces(folder / "in", folder / "out", options)->pieces == whole.pieces);
  EXPECT_LE(disk.read.size(), 50u) << "a piece holds some sixty";
}

} // namespace
} // namespace weir

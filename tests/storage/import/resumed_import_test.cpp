// However often and wherever an import into pieces is interrupted, it ends with the root and the pieces of one that
// was not.
#include "storage/import/piece_set.hpp"
#include "storage/support/file_system.hpp"
#include "tests/support/noise.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

struct resumed_import : testing::Test {
  resumed_import() {
    options.piece_size = 64 << 10;
    options.import.how.chunks = unixfs::chunking::fixed(3000);
  }

  /// One more piece is finished; the run ends as it begins the next.
  result<piece_set> run_for_one_piece(const std::filesystem::path& out) {
    struct killed : file_system {
      int pieces = 0;
      int open(const char* path, int flags, mode_t mode) override {
        errno = EIO;
        return std::string_view{path}.ends_with("unfinished.car") && ++pieces > 1
                   ? -1
                   : file_system::open(path, flags, mode);
      }
    } calls;
    file_system_scope use{calls};
    return import_to_pieces(folder / "in", out, options);
  }

  void expect_same_when_interrupted_after_each_piece() {
    test::temp_dir outs;
    const auto whole = *import_to_pieces(folder / "in", outs / "whole", options);
    ASSERT_GT(whole.pieces.size(), 2u);
    for (std::size_t i = 1; i < whole.pieces.size(); ++i)
      ASSERT_FALSE(run_for_one_piece(outs / "out")) << i;
    auto resumed = run_for_one_piece(outs / "out");
    ASSERT_TRUE(resumed) << to_string(resumed.error());
    EXPECT_EQ(resumed->whole.id, whole.whole.id);
    EXPECT_EQ(resumed->whole.blocks, whole.whole.blocks);
    EXPECT_TRUE(resumed->pieces == whole.pieces);
  }

  test::temp_dir folder;
  piece_set_options options;
};

TEST_F(resumed_import, empty_files_stay_empty_with_any_profile) {
  for (std::uint64_t i = 0; i < 12; ++i)
    test::put_file(folder / ("in/" + std::to_string(i % 3) + "/" + std::to_string(i)), test::noise(i % 4 * 11'000, i));
  const auto usual = options.import;
  for (int kind = 0; kind < 6; ++kind) {
    SCOPED_TRACE(kind);
    auto& o = options.import = usual;
    o.how.raw_leaves = kind != 1 && kind != 2;
    o.keep_mtime = kind == 2;
    o.how.inline_limit = kind == 3 ? 64 : 0;
    if (kind == 4)
      o.how.chunks = *unixfs::chunking::parse("rabin-512-2048-4096");
    if (kind == 5)
      o.how.layout = unixfs::dag_layout::trickle;
    expect_same_when_interrupted_after_each_piece();
  }
}

TEST_F(resumed_import, nodes_of_a_file_keep_their_places) {
  test::put_file(folder / "in", test::noise(3'000'000, 1));
  options.piece_size = 512 << 10;
  options.import.how.chunks = unixfs::chunking::fixed(64 << 10); // read to their places, as many as the piece takes
  options.import.how.file_links = 3;
  expect_same_when_interrupted_after_each_piece();
}

TEST_F(resumed_import, leaves_that_the_log_could_not_take_leave_no_gap_in_it) {
  struct full_for_a_moment : file_system {
    int writes = 0;
    ssize_t write(int fd, const void* data, std::size_t size) override { // only the log is written like this
      errno = ENOSPC;
      return ++writes == 2 ? -1 : file_system::write(fd, data, size);
    }
  } disk;
  // The leaves of a piece are 2 MiB of the log.
  test::put_file(folder / "in", test::noise(9'000'000, 1));
  options.piece_size = 8 << 20;
  options.import.how.chunks = unixfs::chunking::fixed(200);
  const auto whole = *import_to_pieces(folder / "in", folder / "whole", options);
  {
    auto stopped = options;
    bool one = false;
    stopped.finished = [&](auto&) { one = true; };
    stopped.import.go_on = [&](auto&) { return one ? status{fail(errc::cancelled)} : status{}; };
    file_system_scope use{disk};
    ASSERT_FALSE(import_to_pieces(folder / "in", folder / "out", stopped));
  }
  auto resumed = import_to_pieces(folder / "in", folder / "out", options);
  ASSERT_TRUE(resumed) << to_string(resumed.error());
  EXPECT_EQ(resumed->whole.id, whole.whole.id);
}

} // namespace
} // namespace weir

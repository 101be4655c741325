#include "storage/import/tree_import.hpp"

#include "storage/car/car_file.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/unixfs/tree_reader.hpp"
#include "tests/storage/import/one_piece.hpp"
#include "tests/support/faulty_file_system.hpp"
#include "tests/support/noise.hpp"
#include "tests/support/temp_dir.hpp"

#include <cerrno>
#include <fstream>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

namespace weir {
namespace {

namespace fs = std::filesystem;
using test::import_to_car;
using test::noise_text;
using test::put_file;

TEST(import_to_car, gives_the_dag_and_the_commitment_of_what_it_wrote) {
  test::temp_dir folder;
  for (std::size_t size : {0u, 11u, 100'000u, 1u << 20, 5u << 20, (9u << 20) + 17}) {
    put_file(folder / "in/file", noise_text(size, size));
    auto done = import_to_car(folder / "in/file", folder / "out.car");
    ASSERT_TRUE(done) << to_string(done.error());
    EXPECT_EQ(done->size, fs::file_size(folder / "out.car"));
    EXPECT_EQ(done->commp, *commp_of_file(folder / "out.car")) << size;
    auto car = *car_file::open(folder / "out.car");
    EXPECT_EQ(car->roots(), std::vector<cid>{done->root});
    auto all = read_car(folder / "out.car", [](auto&, auto, auto&) { return status{}; });
    ASSERT_TRUE(all) << "every block is what its CID says";
    EXPECT_EQ(all->blocks, done->blocks);
    memory_blocks blocks;
    unixfs::file_importer whole{blocks};
    ASSERT_TRUE(whole.write(as_bytes(noise_text(size, size))));
    EXPECT_EQ(whole.finish()->id, done->root);
  }
}

TEST(import_to_car, any_number_of_workers_gives_the_same) {
  test::temp_dir folder;
  put_file(folder / "in", noise_text((29u << 20) + 5, 1)); // seven buffers and a part
  for (unsigned workers : {1u, 2u, 5u}) {
    auto done = import_to_car(folder / "in", folder / "out.car", {}, workers);
    ASSERT_TRUE(done) << to_string(done.error());
    EXPECT_EQ(done->size, fs::file_size(folder / "out.car"));
    EXPECT_EQ(done->commp, *commp_of_file(folder / "out.car")) << workers;
  }
}

TEST(import_tree, folders_symlinks_hidden_files) {
  test::temp_dir folder;
  put_file(folder / "in/b/x", "same");
  put_file(folder / "in/b/y", "same");
  put_file(folder / "in/a", "other");
  put_file(folder / "in/.hidden", "no");
  fs::create_symlink("a", folder / "in/link");
  fs::create_directory(folder / "in/empty");
  memory_blocks blocks;
  std::uint64_t files = 0;
  tree_import_options o;
  o.go_on = [&](const import_progress& p) {
    files = p.files;
    return status{};
  };
  auto done = import_tree(folder / "in", blocks, o);
  ASSERT_TRUE(done) << to_string(done.error());
  EXPECT_EQ(files, 3u);
  std::vector<std::string> paths;
  unixfs::tree_reader tree{blocks};
  ASSERT_TRUE(tree.walk(done->id, [&](const std::string& path, const unixfs::node_info&) {
    paths.push_back(path);
    return status{};
  }));
  EXPECT_EQ(paths, (std::vector<std::string>{"", "a", "b", "b/x", "b/y", "empty", "link"}));
  EXPECT_EQ(tree.resolve(done->id, "link")->target, "a");

  auto car = import_to_car(folder / "in", folder / "out.car");
  EXPECT_EQ(car->root, done->id);
  EXPECT_EQ(car->blocks, blocks.count()) << "equal blocks once";
  o.hidden = true;
  EXPECT_NE(import_tree(folder / "in", blocks, o)->id, done->id);
}

TEST(measure_tree, counts_what_is_read_and_what_is_left_out_whatever_else_is_there) {
  test::temp_dir folder;
  put_file(folder / "in/a/b", "12345");
  put_file(folder / "in/c", "12");
  put_file(folder / "in/.keys/z", "123");
  fs::create_symlink("c", folder / "in/link");
  ::mkfifo((folder / "in/.keys/agent").c_str(), 0600);
  EXPECT_EQ(count_left_out(folder / "in", {}), 2u);
  EXPECT_EQ(count_left_out(folder / "in", {.hidden = true}), 0u);
  EXPECT_EQ(measure_tree(folder / "in", {}), 7u);
  EXPECT_EQ(measure_tree(folder / "in", {.hidden = true}), 10u);
  EXPECT_EQ(measure_tree(folder / "in/c", {}), 2u);
  EXPECT_EQ(measure_tree(folder / "in/link", {}), 2u);
  EXPECT_EQ(measure_tree(folder / "none", {}), 0u);
}

TEST(import_tree, an_empty_file_in_a_folder_has_its_mode_and_time) {
  test::temp_dir folder;
  put_file(folder / "in/empty", "");
  fs::permissions(folder / "in/empty", fs::perms{0644});
  const timespec when[] = {{0, UTIME_OMIT}, {1795340915, 160746313}};
  ASSERT_EQ(::utimensat(AT_FDCWD, (folder / "in/empty").c_str(), when, 0), 0);
  tree_import_options o;
  o.how.raw_leaves = false;
  o.keep_mode = o.keep_mtime = true;
  memory_blocks blocks;
  auto done = import_tree(folder / "in", blocks, o);
  ASSERT_TRUE(done) << to_string(done.error());
  // As Kubo 0.43 gives it.
  EXPECT_EQ(unixfs::tree_reader{blocks}.resolve(done->id, "empty")->id.text(),
            "bafybeicliq73lxi3hjxibwcm3w7srrrszmj2ux4wr7uhnxuu2qgmroxhfi");
}

TEST(import_tree, what_cannot_be_imported) {
  test::temp_dir folder;
  memory_blocks blocks;
  EXPECT_EQ(import_tree(folder / "none", blocks).error().code, errc::not_found);
  fs::create_directory(folder / "in");
  ::mkfifo((folder / "in/pipe").c_str(), 0600);
  EXPECT_EQ(import_tree(folder / "in", blocks).error().code, errc::unsupported);
  fs::remove(folder / "in/pipe");
  put_file(folder / "in/f", noise_text(1000, 1000));
}

TEST(import_to_car, a_root_that_is_inlined_has_its_frame) {
  test::temp_dir folder;
  auto how = unixfs::unixfs_v1_2025();
  how.inline_limit = 100;
  for (std::size_t size : {0u, 4u, 32u, 100u}) { // 32: a CID as long as others
    put_file(folder / "in/small", noise_text(size, size));
    auto made = import_to_car(folder / "in/small", folder / "x.car", {.how = how});
    ASSERT_TRUE(made) << to_string(made.error());
    EXPECT_EQ(made->root.hash_code(), hash_code::identity);
    EXPECT_EQ(made->size, fs::file_size(folder / "x.car"));
    EXPECT_EQ(made->commp, *commp_of_file(folder / "x.car"));
    std::vector<std::string> blocks;
    auto all = read_car(folder / "x.car", [&](const cid& id, bytes_view block, auto&) {
      EXPECT_EQ(id, made->root);
      blocks.emplace_back(as_text(block));
      return status{};
    });
    ASSERT_TRUE(all);
    EXPECT_EQ(all->roots, std::vector<cid>{made->root});
    EXPECT_EQ(blocks, std::vector<std::string>{noise_text(size, size)});
  }
  // A folder whose node is inlined while its file is not.
  fs::remove(folder / "in/small");
  put_file(folder / "in/f", noise_text(3000, 3000));
  auto made = import_to_car(folder / "in", folder / "x.car", {.how = how});
  ASSERT_TRUE(made) << to_string(made.error());
  EXPECT_EQ(made->commp, *commp_of_file(folder / "x.car"));
  EXPECT_EQ(made->size, fs::file_size(folder / "x.car"));
  auto car = *car_file::open(folder / "x.car");
  unixfs::tree_reader tree{*car};
  EXPECT_EQ(tree.resolve(made->root, "f")->size, 3000u);
  EXPECT_TRUE(fs::is_empty(folder / "x.car.pieces"));
}

// The file is written by a thread of its own, some buffers behind the import.
TEST(import_to_car, a_failed_write_is_told_whichever_it_is) {
  test::temp_dir folder;
  put_file(folder / "in", noise_text(9 << 20, 1)); // three buffers
  std::size_t failures = 0;
  for (bool done = false; !done; ++failures) {
    fs::remove_all(folder / "out.car.pieces");
    test::faulty_file_system disk{folder / "."};
    disk.fail_at(failures + 1, ENOSPC); // once: what is written after it does not make the file whole
    file_system_scope instead{disk};
    auto made = import_to_car(folder / "in", folder / "out.car", {}, failures % 2 == 0 ? 1U : 2U);
    done = disk.steps() <= failures;
    ASSERT_EQ(made.ok(), done) << "step " << failures + 1;
    if (!done) {
      EXPECT_EQ(made.error().code, errc::disk_full);
      EXPECT_FALSE(fs::exists(folder / "out.car.pieces/unfinished.car"));
    }
  }
  EXPECT_GT(failures, 6u);
}

TEST(import_tree, a_file_that_changes_is_noticed) {
  test::temp_dir folder;
  put_file(folder / "in/f", noise_text(40 << 20, 40 << 20));
  tree_import_options o;
  int asked = 0;
  o.go_on = [&](const import_progress&) {
    if (++asked == 1)
      put_file(folder / "in/f", noise_text(41 << 20, 41 << 20));
    return status{};
  };
  auto done = import_to_car(folder / "in", folder / "out.car", o);
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, errc::changed);
  EXPECT_EQ(done.error().value, folder / "in/f");
  EXPECT_FALSE(fs::exists(folder / "out.car.pieces/unfinished.car")) << "nothing half-made is left";
  o.go_on = [](const import_progress&) { return status{fail(errc::cancelled)}; };
  EXPECT_EQ(import_to_car(folder / "in", folder / "out.car", o).error().code, errc::cancelled);
}

/// As `rsync --inplace --times` does it.
TEST(import_tree, a_change_is_noticed_whose_writer_sets_the_old_time_again) {
  test::temp_dir folder;
  const auto file = folder / "f";
  put_file(file, noise_text(3 << 20, 1));
  struct stat before, now;
  ASSERT_EQ(::stat(file.c_str(), &before), 0);
  tree_import_options o;
  o.how.chunks = unixfs::chunking::fixed(4096);
  o.go_on = [&](const import_progress&) {
    do { // times are coarse on many systems
      std::fstream{file, std::ios::in | std::ios::out | std::ios::binary}.put('X').seekp(-1, std::ios::end).put('X');
      const timespec when[] = {{0, UTIME_OMIT}, before.st_mtim};
      ::utimensat(AT_FDCWD, file.c_str(), when, 0);
      ::stat(file.c_str(), &now);
    } while (now.st_ctim.tv_sec == before.st_ctim.tv_sec && now.st_ctim.tv_nsec == before.st_ctim.tv_nsec);
    return status{};
  };
  memory_blocks blocks;
  auto done = import_tree(file, blocks, o);
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, errc::changed);
}

TEST(import_tree, holds_only_the_names_of_the_folders_that_it_is_in) {
  test::temp_dir folder;
  for (int i = 0; i < 125; ++i)
    put_file(folder / "in" / std::to_string(i / 25) / std::to_string(i / 5) / std::to_string(i), std::to_string(i));
  memory_blocks blocks;
  auto done = import_tree(folder / "in", blocks, {.limits = {.entries = 15}});
  ASSERT_TRUE(done) << to_string(done.error());
  EXPECT_EQ(unixfs::tree_reader{blocks}.resolve(done->id, "4/24/124")->size, 3u);
  EXPECT_EQ(done->blocks, 125u + 25 + 5 + 1);
  EXPECT_EQ(import_tree(folder / "in", blocks, {.limits = {.entries = 14}}).error().code, errc::too_large);
}

} // namespace
} // namespace weir

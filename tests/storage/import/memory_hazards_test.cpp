// What can undo all that the hash kernels gain, shown without a clock: memory that is touched for the first time, of
// the process or of the page cache, and bytes that are hashed from small pages. (Dirty vector registers, the third
// such hazard, are in commp/kernel_test.cpp.)
#include "tests/storage/import/one_piece.hpp"
#include "tests/support/cold_file_system.hpp"
#include "tests/support/noise.hpp"
#include "tests/support/temp_dir.hpp"

#include <cinttypes>
#include <set>

#include <gtest/gtest.h>

namespace weir {
namespace {

/// Whether the mapping with this address was advised to lie on huge pages.
bool wants_huge_pages(std::uintptr_t address) {
  std::ifstream maps{"/proc/self/smaps"};
  bool inside = false;
  for (std::string line; std::getline(maps, line);)
    if (std::uintptr_t from, to; std::sscanf(line.c_str(), "%" SCNxPTR "-%" SCNxPTR, &from, &to) == 2)
      inside = from <= address && address < to;
    else if (inside && line.starts_with("VmFlags:"))
      return line.find(" hg") != line.npos;
  return false;
}

/// Notes the memory into which a source is read and out of which its piece is written, in MiBs.
struct noted_buffers : test::cold_file_system {
  std::mutex mutex;
  std::set<std::uintptr_t> touched;
  std::size_t on_small_pages = 0;
  std::uint64_t written_through_cache = 0;

  void note(const void* data, std::size_t size) {
    std::lock_guard held{mutex};
    const auto from = reinterpret_cast<std::uintptr_t>(data);
    for (auto at = from; at + 4096 <= from + size; at += 1 << 20) // not the header, nor a line of the log
      on_small_pages += touched.insert(at >> 20).second && !wants_huge_pages(at) ? 1 : 0;
  }
  ssize_t pread_cached(int fd, void* data, std::size_t size, std::uint64_t offset) override {
    note(data, size);
    return cold_file_system::pread_cached(fd, data, size, offset);
  }
  ssize_t pread(int fd, void* data, std::size_t size, std::uint64_t offset) override {
    const auto got = cold_file_system::pread(fd, data, size, offset);
    note(data, static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    return got;
  }
  ssize_t pwrite(int fd, const void* data, std::size_t size, std::uint64_t offset) override {
    note(data, size);
    written_through_cache += is_direct(fd) ? 0 : size;
    return file_system::pwrite(fd, data, size, offset);
  }
};

/// Of a source that is in memory, and of one that is not.
struct memory_hazards : testing::TestWithParam<bool> {
  static constexpr std::size_t mebibytes = 96;

  memory_hazards() {
    const auto fd = *open_descriptor(folder / "in", O_WRONLY | O_CREAT);
    for (std::size_t i = 0; i < mebibytes; ++i) // holes between them, and no leaf twice
      EXPECT_TRUE(write_all_at(fd.get(), test::noise(8, i), ((i + 1) << 20) - 8, folder / "in"));
    can_be_direct = set_direct(fd.get(), true);
    disk.cached = GetParam() ? mebibytes << 20 : 0;
    file_system_scope use{disk};
    EXPECT_GT(test::import_to_car(folder / "in", folder / "out.car", {}, 1)->size, mebibytes << 20);
  }

  test::temp_dir folder;
  noted_buffers disk;
  bool can_be_direct = false;
};

TEST_P(memory_hazards, buffers_are_used_again_and_the_page_cache_is_not_filled) {
  EXPECT_LE(disk.touched.size(), GetParam() ? 48u : 48u + 24) << "for sixteen lanes; and the ring of direct reads";
  if (can_be_direct) {
    EXPECT_LT(disk.written_through_cache, 4u << 20) << "only the end of the piece, and its header";
    EXPECT_EQ(disk.buffered, 0u);
  }
}

TEST_P(memory_hazards, what_is_hashed_lies_on_huge_pages) {
  EXPECT_GT(disk.touched.size(), 8u);
  const bool kernel_has_them = std::filesystem::exists("/sys/kernel/mm/transparent_hugepage");
  EXPECT_EQ(disk.on_small_pages, kernel_has_them ? 0 : disk.touched.size());
}

INSTANTIATE_TEST_SUITE_P(import, memory_hazards, testing::Bool(),
                         [](const auto& info) { return info.param ? "warm" : "cold"; });

} // namespace
} // namespace weir

#include "storage/support/sparse_file.hpp"

#include "storage/support/file.hpp"

#include <algorithm>
#include <cstring>

#include <fcntl.h>

namespace weir {

status free_zero_runs(const std::filesystem::path& path, std::uint64_t from) {
  constexpr std::uint64_t step = 64 << 10;
  WEIR_TRY(const auto file, open_descriptor(path, O_RDWR));
  bytes buffer(step);
  auto run_start = (from + step - 1) / step * step;
  for (auto at = run_start;; at += step) {
    WEIR_TRY(const auto got, read_at(file.get(), buffer, at, path));
    if (got > 0 && std::ranges::all_of(bytes_view{buffer}.first(got), [](std::uint8_t byte) { return byte == 0; }))
      continue;
    if (at > run_start)
      ::fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, static_cast<off_t>(run_start),
                  static_cast<off_t>(at - run_start));
    if (got == 0)
      return {};
    run_start = at + step;
  }
}

status write_sparse_at(int fd, bytes_view data, std::uint64_t offset, const std::filesystem::path& path) {
  constexpr std::uint64_t block_size = 4096;
  const auto block_at = [&](std::size_t at) {
    return data.subspan(at, std::min<std::uint64_t>(data.size() - at, block_size - (offset + at) % block_size));
  };
  const auto is_zero = [](bytes_view block) {
    return block[0] == 0 && std::memcmp(block.data(), block.data() + 1, block.size() - 1) == 0;
  };
  for (std::size_t begin = 0, end = 0; begin < data.size(); begin = end) {
    const bool is_hole = is_zero(block_at(begin));
    while (end < data.size() && is_zero(block_at(end)) == is_hole)
      end += block_at(end).size();
    // A hole is punched and not just skipped, because an earlier attempt may have written there.
    if (!is_hole
        || ::fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, static_cast<off_t>(offset + begin),
                       static_cast<off_t>(end - begin))
               != 0)
      WEIR_CHECK(write_all_at(fd, data.subspan(begin, end - begin), offset + begin, path));
  }
  return {};
}

} // namespace weir

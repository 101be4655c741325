#include "storage/support/sparse_file.hpp"

#include "storage/support/file.hpp"

#include <algorithm>
#include <cstring>

#include <fcntl.h>

namespace weir {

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

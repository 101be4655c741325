#include "storage/support/sparse_file.hpp"

#include "storage/support/file.hpp"

#include <algorithm>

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

} // namespace weir

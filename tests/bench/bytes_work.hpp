#pragma once
// What the benchmarks of bytes share.
#include "storage/commp/kernel.hpp"
#include "storage/hash/sha256_many.hpp"
#include "tests/bench/bench.hpp"
#include "tests/support/noise.hpp"

#include <algorithm>
#include <ctime>

namespace weir::bench {

/// Processor seconds, of all threads unless told.
inline double cpu_of(const std::function<void()>& work, clockid_t whose = CLOCK_PROCESS_CPUTIME_ID) {
  timespec before{}, after{};
  ::clock_gettime(whose, &before);
  work();
  ::clock_gettime(whose, &after);
  return static_cast<double>(after.tv_sec - before.tv_sec) + static_cast<double>(after.tv_nsec - before.tv_nsec) * 1e-9;
}

inline double median(std::vector<double> values) {
  std::ranges::sort(values);
  return values[values.size() / 2];
}

inline void write(const std::filesystem::path& path, bytes_view data) {
  std::ofstream{path, std::ios::binary}.write(reinterpret_cast<const char*>(data.data()),
                                              static_cast<std::streamsize>(data.size()));
}

/// As an import does it.
inline void hash_together(bytes_view data, std::size_t leaf) {
  bytes_view messages[commp::lanes];
  sha256_digest digests[commp::lanes];
  for (std::size_t at = 0; at + leaf * commp::lanes <= data.size(); at += leaf * commp::lanes) {
    for (std::size_t i = 0; i < commp::lanes; ++i)
      messages[i] = data.subspan(at + i * leaf, leaf);
    sha2_256_many(messages, digests);
  }
}

/// Of 4 KiB each, all different, in one new folder.
inline void write_small_files(const std::filesystem::path& folder, std::size_t count) {
  std::filesystem::create_directory(folder);
  const auto data = test::noise(count + 4096, 1);
  for (std::size_t i = 0; i < count; ++i)
    write(folder / std::to_string(i), bytes_view{data}.subspan(i, 4096));
}

} // namespace weir::bench

#pragma once
// Reads large blocks of one file past the page cache, for as long as the disk is fast enough for that.
#include "messages/types/bytes.hpp"

#include <atomic>
#include <chrono>
#include <cstdint>

namespace weir {

/// Filling the page cache costs several times the CPU time of a direct read. But nothing is read ahead of a direct
/// read, so a disk that seeks or has a long latency is better served by the cache. Any thread may call this class; a
/// race only blurs one sample.
class direct_reader {
public:
  static constexpr std::uint64_t sample_bytes = 32 << 20, min_bytes_per_microsecond = 800;
  /// How much goes through the cache after two slow samples in a row or a failure, before the next try.
  static constexpr std::int64_t pause_bytes = std::int64_t{4} << 30;

  /// Whether `size` more bytes should be read directly. Those that are declined shorten the pause.
  bool accepts(std::uint64_t size);
  /// Returns false if the bytes did not all come, for example on a file system without direct I/O. `out` is then
  /// unspecified, and an ordinary read reports the error, if there is one.
  bool read(int fd, std::uint64_t offset, std::size_t size, bytes& out);
  /// Adds a read to the sample.
  void record(std::uint64_t size, std::chrono::microseconds took);

private:
  std::atomic<std::uint64_t> bytes_{0}, microseconds_{0};
  std::atomic<std::int64_t> pause_left_{0};
  std::atomic<bool> was_slow_{false};
};

} // namespace weir

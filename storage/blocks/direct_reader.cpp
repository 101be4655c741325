#include "storage/blocks/direct_reader.hpp"

#include "storage/support/file.hpp"
#include "storage/support/file_system.hpp"

#include <cstring>
#include <memory>
#include <utility>

#include <fcntl.h>

namespace weir {

namespace {

bool read_whole_pages(int fd, std::uint64_t offset, std::size_t size, bytes& out) {
  constexpr std::size_t page = 4096;
  // The flag would change the reads of every thread if it were set on `fd`.
  const auto direct = open_descriptor("/proc/self/fd/" + std::to_string(fd), O_RDONLY | O_DIRECT);
  if (!direct)
    return false;
  const std::size_t head = offset % page, length = (head + size + page - 1) / page * page;
  auto room = size + 3 * page;
  out.reserve(room);
  out.resize(room);
  void* start = out.data();
  auto* pages = static_cast<std::uint8_t*>(std::align(page, length, start, room));
  if (std::cmp_less(file_system::current().pread(direct->get(), pages, length, offset - head), head + size))
    return false;
  std::memmove(out.data(), pages + head, size);
  out.resize(size);
  return true;
}

} // namespace

bool direct_reader::accepts(std::uint64_t size) {
  if (pause_left_ <= 0)
    return true;
  pause_left_ -= static_cast<std::int64_t>(size);
  return false;
}

bool direct_reader::read(int fd, std::uint64_t offset, std::size_t size, bytes& out) {
  const auto start = std::chrono::steady_clock::now();
  if (!read_whole_pages(fd, offset, size, out)) {
    pause_left_ = pause_bytes;
    return false;
  }
  record(size, std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - start));
  return true;
}

void direct_reader::record(std::uint64_t size, std::chrono::microseconds took) {
  microseconds_ += static_cast<std::uint64_t>(took.count());
  if (bytes_.fetch_add(size) + size < sample_bytes)
    return;
  const bool is_slow = bytes_.exchange(0) < min_bytes_per_microsecond * microseconds_.exchange(0);
  if (was_slow_.exchange(is_slow) && is_slow)
    pause_left_ = pause_bytes;
}

} // namespace weir

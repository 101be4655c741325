#include "node/runtime/disk_probe.hpp"

#include "storage/records/store.hpp"

#include <algorithm>
#include <chrono>

#include <sys/stat.h>
#include <sys/statvfs.h>

namespace weir {

namespace {

constexpr std::uint64_t min_write_buffer = 1 << 20, disk_bytes_per_buffer_byte = 64;
constexpr std::chrono::seconds max_records_size_age{30};

/// The room that the records need on the disk of `beside`. The write buffer has no file until it is flushed, and a
/// compaction then writes it again.
std::uint64_t records_room_beside(const std::filesystem::path& folder, const std::filesystem::path& beside) {
  struct stat own {};
  struct stat other {};
  if (::stat(folder.c_str(), &own) != 0 || ::stat(beside.c_str(), &other) != 0 || own.st_dev != other.st_dev)
    return 2 * min_write_buffer;
  std::uint64_t size = 2 * write_buffer_on(folder);
  std::error_code code;
  for (std::filesystem::recursive_directory_iterator it{folder, code}, end; !code && it != end; it.increment(code))
    if (::stat(it->path().c_str(), &own) == 0)
      size += static_cast<std::uint64_t>(own.st_blocks) * 512;
  return size;
}

} // namespace

std::size_t write_buffer_on(const std::filesystem::path& folder) {
  const std::uint64_t usual = records::store_options{}.write_buffer;
  struct statvfs disk {};
  if (::statvfs(folder.c_str(), &disk) != 0 || disk.f_blocks == 0)
    return usual;
  return std::clamp<std::uint64_t>(disk.f_blocks * disk.f_frsize / disk_bytes_per_buffer_byte, min_write_buffer, usual);
}

std::function<std::uint64_t()> make_disk_probe(std::filesystem::path pieces, std::filesystem::path records,
                                               std::uint64_t reserved) {
  return [pieces = std::move(pieces), records = std::move(records), reserved, kept = std::uint64_t{0},
          min_free = std::uint64_t{0}, expires = std::chrono::steady_clock::time_point{}]() mutable -> std::uint64_t {
    struct statvfs disk {};
    if (::statvfs(pieces.c_str(), &disk) != 0 || disk.f_blocks == 0)
      return UINT64_MAX;
    const std::uint64_t free = disk.f_bavail * disk.f_frsize;
    // The records may be what has taken the space, and their room then grows by as much.
    if (const auto now = std::chrono::steady_clock::now(); now >= expires || free < min_free) {
      kept = reserved + records_room_beside(records, pieces);
      expires = now + max_records_size_age;
      min_free = free - (free - std::min(free, kept)) / 16;
    }
    return free - std::min(free, kept);
  };
}

} // namespace weir

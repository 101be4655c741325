#include "node/api/streams/zip_writer.hpp"

#include <algorithm>
#include <ctime>
#include <sys/stat.h>
#include <utility>
#include <zlib.h>

namespace weir::api {

namespace {

constexpr std::uint64_t zip_max32 = 0xffff'ffff, zip_max16 = 0xffff;
constexpr unsigned zip_version = 20, zip64_version = 45, made_on_unix = 3U << 8;
constexpr unsigned zip_flags = 0x0808; // the checksum follows the data, and names are UTF-8
constexpr unsigned time_field_size = 9;

struct zip_number {
  std::uint64_t value;
  unsigned size;
};

void add_numbers(bytes& to, std::initializer_list<zip_number> numbers) {
  for (const auto& [value, size] : numbers)
    for (unsigned i = 0; i < size; ++i)
      to.push_back(static_cast<bytes::value_type>(value >> (8 * i)));
}

void add_text(bytes& to, const std::string& text) {
  const auto data = as_bytes(text);
  to.insert(to.end(), data.begin(), data.end());
}

/// In UTC, between 1980 and 2107.
std::uint32_t dos_time(std::int64_t seconds) {
  const std::time_t time = std::clamp<std::int64_t>(seconds, 315'532'800, 4'354'819'199);
  std::tm t{};
  ::gmtime_r(&time, &t);
  const auto date = static_cast<std::uint32_t>((t.tm_year - 80) << 9 | (t.tm_mon + 1) << 5 | t.tm_mday);
  return date << 16 | static_cast<std::uint32_t>(t.tm_hour << 11 | t.tm_min << 5 | t.tm_sec / 2);
}

/// Info-ZIP's extended timestamp, which has no time zone.
void add_time_field(bytes& to, std::int64_t seconds) {
  add_numbers(
      to,
      {{0x5455, 2}, {5, 2}, {1, 1}, {static_cast<std::uint64_t>(std::clamp<std::int64_t>(seconds, 0, INT32_MAX)), 4}});
}

} // namespace

void zip_writer::add_common_fields(bytes& to, bool is_wide) const {
  add_numbers(to, {{is_wide ? zip64_version : zip_version, 2}, {zip_flags, 2}, {0, 2}, {dos_time(entry_.modified), 4}});
}

void zip_writer::begin(bytes& to, tar_entry entry) {
  entry_ = std::move(entry);
  std::ranges::replace(entry_.path, '\\', '_'); // Windows reads it as a separator
  has_long_path_ = has_long_path_ || entry_.path.size() > max_path;
  if (entry_.type != tar_entry::kind::file)
    entry_.size = entry_.target.size();
  const bool is_wide = entry_.size >= zip_max32;
  const auto start = to.size(), size = is_wide ? zip_max32 : 0;
  add_numbers(to, {{0x04034b50, 4}});
  add_common_fields(to, is_wide);
  add_numbers(to, {{0, 4}, {size, 4}, {size, 4}, {entry_.path.size(), 2}, {time_field_size + (is_wide ? 20 : 0), 2}});
  add_text(to, entry_.path);
  add_time_field(to, entry_.modified);
  if (is_wide)
    add_numbers(to, {{1, 2}, {16, 2}, {0, 8}, {0, 8}});
  entry_offset_ = std::exchange(offset_, offset_ + to.size() - start);
  crc_ = 0;
  if (entry_.type == tar_entry::kind::file)
    return;
  add_text(to, entry_.target);
  count(as_bytes(entry_.target));
  end_file(to);
}

void zip_writer::count(bytes_view data) {
  if (!data.empty())
    crc_ = static_cast<std::uint32_t>(::crc32_z(crc_, reinterpret_cast<const Bytef*>(data.data()), data.size()));
  offset_ += data.size();
}

void zip_writer::end_file(bytes& to) {
  const unsigned width = entry_.size >= zip_max32 ? 8 : 4;
  add_numbers(to, {{0x08074b50, 4}, {crc_, 4}, {entry_.size, width}, {entry_.size, width}});
  offset_ += 8 + 2 * width;

  const bool is_wide = width == 8 || entry_offset_ >= zip_max32;
  const auto size = is_wide ? zip_max32 : entry_.size;
  const bool is_folder = entry_.type == tar_entry::kind::folder;
  const std::uint64_t type = is_folder ? S_IFDIR : entry_.type == tar_entry::kind::file ? S_IFREG : S_IFLNK;
  add_numbers(directory_, {{0x02014b50, 4}, {made_on_unix | zip64_version, 2}});
  add_common_fields(directory_, is_wide);
  add_numbers(directory_, {{crc_, 4}, {size, 4}, {size, 4}, {entry_.path.size(), 2}});
  add_numbers(directory_, {{time_field_size + (is_wide ? 28 : 0), 2}, {0, 6}}); // no comment, disk or text flag
  add_numbers(directory_,
              {{(type | entry_.mode) << 16 | (is_folder ? 0x10 : 0), 4}, {is_wide ? zip_max32 : entry_offset_, 4}});
  add_text(directory_, entry_.path);
  add_time_field(directory_, entry_.modified);
  if (is_wide)
    add_numbers(directory_, {{1, 2}, {24, 2}, {entry_.size, 8}, {entry_.size, 8}, {entry_offset_, 8}});
  ++entries_;
}

void zip_writer::finish(bytes& to) {
  const std::uint64_t size = directory_.size(), count = std::min(entries_, zip_max16);
  to.insert(to.end(), directory_.begin(), directory_.end());
  if (entries_ >= zip_max16 || offset_ >= zip_max32) {
    add_numbers(to, {{0x06064b50, 4}, {44, 8}, {made_on_unix | zip64_version, 2}, {zip64_version, 2}, {0, 8}});
    add_numbers(to, {{entries_, 8}, {entries_, 8}, {size, 8}, {offset_, 8}});
    add_numbers(to, {{0x07064b50, 4}, {0, 4}, {offset_ + size, 8}, {1, 4}});
  }
  add_numbers(to,
              {{0x06054b50, 4}, {0, 4}, {count, 2}, {count, 2}, {size, 4}, {std::min(offset_, zip_max32), 4}, {0, 2}});
}

} // namespace weir::api

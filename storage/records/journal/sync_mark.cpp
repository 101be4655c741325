#include "storage/records/journal/sync_mark.hpp"

#include "storage/support/checksum.hpp"

#include <array>

#include <fcntl.h>

namespace weir::records {

namespace {

/// The file's number, the end and their checksum, each as 8 bytes with the lowest first.
using stored_mark = std::array<std::uint8_t, 24>;

stored_mark encode_mark(sync_position position) {
  stored_mark stored{};
  const auto put = [&stored](std::size_t at, std::uint64_t number) {
    for (std::size_t i = 0; i < 8; ++i)
      stored[at + i] = static_cast<std::uint8_t>(number >> (8 * i));
  };
  put(0, position.file);
  put(8, position.end);
  put(16, crc32c(bytes_view{stored}.first(16)));
  return stored;
}

} // namespace

std::optional<sync_position> sync_mark::read() const {
  const auto file = open_descriptor(path_, O_RDONLY);
  stored_mark stored{};
  if (!file || !read_at(file->get(), stored, slot_ * stored.size(), path_))
    return std::nullopt;
  sync_position position;
  for (std::size_t i = 8; i-- > 0;)
    position = {position.file << 8U | stored[i], position.end << 8U | stored[8 + i]};
  return encode_mark(position) == stored ? std::optional{position} : std::nullopt;
}

void sync_mark::write(sync_position position) {
  if (!file_) {
    auto opened = open_descriptor(path_, O_WRONLY | O_CREAT);
    if (!opened)
      return;
    file_ = *std::move(opened);
  }
  const auto stored = encode_mark(position);
  std::ignore = write_all_at(file_.get(), stored, slot_ * stored.size(), path_);
}

} // namespace weir::records

#include "storage/records/table_block.hpp"

#include "storage/support/checksum.hpp"

#include <bit>
#include <optional>

namespace weir::records {

namespace {

constexpr std::size_t block_trailer_size = 5, min_internal_key = 8;

std::uint32_t fixed32_at(bytes_view data, std::size_t at) {
  std::uint32_t value = 0;
  for (std::size_t i = 0; i < 4; ++i)
    value |= static_cast<std::uint32_t>(data[at + i]) << (8 * i);
  return value;
}

std::optional<std::uint64_t> take_varint32(bytes_view data, std::size_t& at) {
  std::uint32_t value = 0;
  for (unsigned shift = 0; shift <= 28 && at < data.size(); shift += 7) {
    const auto byte = static_cast<std::uint32_t>(data[at++]);
    value |= (byte & 0x7FU) << shift;
    if (byte < 0x80U)
      return value;
  }
  return std::nullopt;
}

/// Follows the entries as LevelDB does, up to the first one that LevelDB rejects itself.
bool reaches_truncated_key(bytes_view entries, std::size_t at) {
  for (std::uint64_t key_size = 0; at < entries.size();) {
    const auto shared = take_varint32(entries, at), own = take_varint32(entries, at),
               value = take_varint32(entries, at);
    if (!shared || !own || !value || *shared > key_size || *own + *value > entries.size() - at)
      return false;
    key_size = *shared + *own;
    if (key_size < min_internal_key)
      return true;
    at += *own + *value;
  }
  return false;
}

} // namespace

bool has_truncated_key(bytes_view stored) {
  if (stored.size() < block_trailer_size + 4)
    return false;
  const auto size = stored.size() - block_trailer_size;
  const bool compressed = static_cast<unsigned>(stored[size]) != 0;
  constexpr std::uint32_t crc_mask = 0xA282EAD8U;
  if (compressed || std::rotr(crc32c(stored.first(size + 1)), 15) + crc_mask == fixed32_at(stored, size + 1))
    return false;
  // The entries are followed by the offsets at which a reader may start, and by the number of those.
  const std::size_t restarts = fixed32_at(stored, size - 4);
  if (restarts > (size - 4) / 4)
    return false;
  const auto entries = stored.first(size - 4 - 4 * restarts);
  for (std::size_t i = 0; i < restarts; ++i)
    if (reaches_truncated_key(entries, fixed32_at(stored, entries.size() + 4 * i)))
      return true;
  return false;
}

} // namespace weir::records

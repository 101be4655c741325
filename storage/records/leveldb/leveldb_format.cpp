#include "storage/records/leveldb/leveldb_format.hpp"

#include "storage/support/checksum.hpp"

#include <algorithm>
#include <bit>

namespace weir::records::leveldb_format {

namespace {

constexpr std::string_view table_magic = "\x57\xfb\x80\x8b\x24\x75\x47\xdb";
constexpr std::size_t checksum_bytes = 4, block_trailer = 5, sector = 512;
constexpr std::size_t log_block = 32'768, fragment_header = 7;
enum fragment_type : std::uint8_t { whole = 1, first, middle, last };

std::uint32_t stored_checksum(std::string_view at) {
  constexpr std::uint32_t mask = 0xA282EAD8U;
  std::uint32_t masked = 0;
  for (auto i = checksum_bytes; i-- > 0;)
    masked = masked << 8U | static_cast<std::uint8_t>(at[i]);
  return std::rotl(masked - mask, 15);
}

/// Returns 0 at the end of `in`.
std::uint64_t take_number(std::string_view& in) {
  std::uint64_t number = 0;
  for (unsigned shift = 0; shift < 64 && !in.empty(); shift += 7) {
    const auto byte = static_cast<std::uint8_t>(in.front());
    in.remove_prefix(1);
    number |= std::uint64_t{byte & 0x7FU} << shift;
    if (byte < 0x80U)
      break;
  }
  return number;
}

void skip_text(std::string_view& in) {
  const auto size = take_number(in);
  in.remove_prefix(std::min<std::uint64_t>(size, in.size()));
}

bool is_blank(std::string_view data) {
  return data.find_first_not_of('\0') == data.npos;
}

/// The footer has no checksum. It locates the two blocks that directly precede it, and is padded with zeros.
bool is_intact_footer(std::string_view stored, std::uint64_t offset) {
  if (stored.size() != footer_size || !stored.ends_with(table_magic))
    return false;
  stored.remove_suffix(table_magic.size());
  const auto meta_at = take_number(stored), meta_size = take_number(stored);
  const auto index_at = take_number(stored), index_size = take_number(stored);
  return meta_at + meta_size + block_trailer == index_at && index_at + index_size + block_trailer == offset
         && is_blank(stored);
}

/// Tries each bit of the bytes from `from` to `to`.
template <class Predicate>
std::optional<byte_correction> try_each_bit(std::string& data, std::size_t from, std::size_t to, Predicate is_right) {
  for (auto at = from; at < to; ++at)
    for (unsigned bit = 0; bit < 8; ++bit) {
      const char changed = static_cast<char>(data[at] ^ (1U << bit)), before = std::exchange(data[at], changed);
      const bool found = is_right(data);
      data[at] = before;
      if (found)
        return byte_correction{at, changed};
    }
  return std::nullopt;
}

/// A CRC is linear: the difference between the two checksums is the wrong bit, stepped over all later bits. Other
/// damage looks like that by chance in 1 of 130,000 blocks of 4 KiB, so a blank sector rules it out.
std::optional<byte_correction> locate_by_checksum(std::string_view data, std::uint32_t checksum) {
  constexpr std::uint32_t polynomial = 0x82F63B78U;
  if (data.size() > max_corrected_entry || data.find(std::string(sector, '\0')) != data.npos)
    return std::nullopt;
  auto difference = crc32c(as_bytes(data)) ^ checksum;
  for (auto bit = 8 * data.size(); bit-- > 0;) {
    difference = (difference >> 31U) != 0 ? (difference ^ polynomial) << 1U | 1U : difference << 1U;
    if (difference == 1)
      return byte_correction{bit / 8, static_cast<char>(data[bit / 8] ^ (1U << (bit % 8)))};
  }
  return std::nullopt;
}

std::optional<byte_correction> shifted(std::optional<byte_correction> fix, std::uint64_t by) {
  if (fix)
    fix->offset += by;
  return fix;
}

/// A fragment has a checksum, a length of two bytes, a type and data. The checksum covers the last two.
std::size_t fragment_size(std::string_view at) {
  return fragment_header + static_cast<std::uint8_t>(at[4]) + (std::size_t{static_cast<std::uint8_t>(at[5])} << 8U);
}

std::string_view checksummed_part(std::string_view fragment) {
  return fragment.substr(fragment_header - 1, fragment_size(fragment) - fragment_header + 1);
}

bool is_intact_fragment(std::string_view at) {
  return at.size() >= fragment_header && fragment_size(at) <= at.size()
         && crc32c(as_bytes(checksummed_part(at))) == stored_checksum(at);
}

/// No fragment crosses the end of a block.
std::string_view rest_of_block(std::string_view log, std::size_t offset) {
  return log.substr(offset, log_block - offset % log_block);
}

bool begins_record(std::string_view fragment) {
  return fragment[fragment_header - 1] == whole || fragment[fragment_header - 1] == first;
}

} // namespace

bool is_intact(std::string_view stored, std::uint64_t offset) {
  if (stored.size() < block_trailer)
    return false;
  const auto size = stored.size() - checksum_bytes;
  return is_intact_footer(stored, offset)
         || crc32c(as_bytes(stored.substr(0, size))) == stored_checksum(stored.substr(size));
}

std::optional<byte_correction> find_wrong_bit(std::string stored, std::uint64_t offset) {
  if (stored.size() < block_trailer)
    return std::nullopt;
  const auto size = stored.size() - checksum_bytes;
  auto fix = try_each_bit(stored, stored.size() == footer_size ? 0 : size, stored.size(),
                          [offset](std::string_view changed) { return is_intact(changed, offset); });
  const std::string_view block{stored};
  return shifted(fix ? fix : locate_by_checksum(block.substr(0, size), stored_checksum(block.substr(size))), offset);
}

log_prefix read_log(std::string_view log, const record_visitor& visit) {
  log_prefix found;
  std::string record;
  for (bool is_open = false; found.stopped_at < log.size();) {
    const auto fragment = rest_of_block(log, found.stopped_at);
    const auto room = log_block - found.stopped_at % log_block;
    if (fragment.size() < fragment_header) { // padding, or the end of the file
      found.stopped_at += fragment.size();
      continue;
    }
    const auto size = fragment_size(fragment);
    if (!is_intact_fragment(fragment) || begins_record(fragment) == is_open) {
      found.is_malformed = size <= fragment.size() || size > room || has_record_after(log, found.stopped_at);
      break;
    }
    found.stopped_at += size;
    is_open = fragment[fragment_header - 1] == first || fragment[fragment_header - 1] == middle;
    if (visit)
      record += fragment.substr(fragment_header, size - fragment_header);
    if (!is_open)
      found.size = found.stopped_at;
    if (!is_open && visit)
      visit(std::exchange(record, {}));
  }
  return found;
}

bool has_record_after(std::string_view log, std::size_t offset) {
  while (++offset < log.size())
    if (const auto at = rest_of_block(log, offset);
        at.size() >= fragment_header && begins_record(at) && is_intact_fragment(at))
      return true;
  return false;
}

bool has_blank_sector(std::string_view log, std::size_t offset) {
  const auto fragment = rest_of_block(log, offset);
  const auto size = fragment.size() < fragment_header ? 0 : std::min(fragment_size(fragment), fragment.size());
  for (auto at = offset; at < offset + size; at += sector - at % sector)
    if (is_blank(log.substr(at, sector - at % sector)))
      return true;
  return false;
}

std::optional<byte_correction> find_wrong_log_bit(std::string_view log, std::size_t offset) {
  std::string fragment{rest_of_block(log, offset)};
  if (fragment.size() < fragment_header)
    return std::nullopt;
  if (const auto fix = try_each_bit(fragment, 0, fragment_header, is_intact_fragment))
    return shifted(fix, offset);
  if (fragment_size(fragment) > fragment.size())
    return std::nullopt;
  return shifted(locate_by_checksum(checksummed_part(fragment), stored_checksum(fragment)),
                 offset + fragment_header - 1);
}

void manifest::apply(std::string_view edit) {
  enum : std::uint8_t { comparator = 1, log_number, compaction_pointer = 5, deleted_table, new_table };
  while (!edit.empty()) {
    const auto tag = take_number(edit);
    if (tag == comparator) {
      skip_text(edit);
      continue;
    }
    const auto number = take_number(edit); // a level in the last three cases
    if (tag == log_number) {
      first_log = number;
    } else if (tag == compaction_pointer) {
      skip_text(edit);
    } else if (tag == deleted_table) {
      tables.erase(take_number(edit));
    } else if (tag == new_table) {
      const auto table = take_number(edit);
      tables[table] = take_number(edit);
      skip_text(edit); // its first and last key
      skip_text(edit);
    }
  }
}

} // namespace weir::records::leveldb_format

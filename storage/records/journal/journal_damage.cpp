#include "storage/records/journal/journal_damage.hpp"

#include "storage/records/format/layout.hpp"
#include "storage/records/journal/journal_reader.hpp"
#include "storage/support/checksum.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <map>

#include <fcntl.h>

namespace weir::records {

namespace {

constexpr std::size_t max_byte_corrected_entry = 16u << 10;
constexpr std::size_t checksum_size = 4, size_field_end = 8; ///< see journal_entry.hpp

/// Undoes the step of a CRC-32C register over one zero byte.
std::uint32_t step_back(std::uint32_t crc) {
  constexpr std::uint32_t polynomial = 0x82f63b78;
  for (int bit = 0; bit < 8; ++bit)
    crc = (crc & 0x8000'0000) != 0 ? (crc ^ polynomial) << 1 | 1 : crc << 1;
  return crc;
}

/// A CRC is linear: the difference between the stored and the computed checksum is the wrong bits, stepped forward
/// over the rest of the entry. Where stepping it back leaves a single byte, that byte may be the wrong one.
std::vector<byte_correction> candidates_by_checksum(std::string_view entry) {
  std::uint32_t difference = crc32c(as_bytes(entry.substr(checksum_size)));
  for (std::size_t i = 0; i < checksum_size; ++i)
    difference ^= std::uint32_t{static_cast<std::uint8_t>(entry[i])} << (8 * i);
  std::vector<byte_correction> found;
  auto consider = [&](std::size_t offset, std::uint32_t bits) {
    if (bits != 0 && bits <= 0xff && (entry.size() <= max_byte_corrected_entry || std::has_single_bit(bits)))
      found.push_back({offset, static_cast<char>(static_cast<std::uint8_t>(entry[offset]) ^ bits)});
  };
  for (std::size_t i = 0; i < checksum_size; ++i)
    consider(i, std::rotr(difference, static_cast<int>(8 * i)));
  for (auto offset = entry.size(); offset-- > checksum_size;) {
    difference = step_back(difference);
    consider(offset, difference);
  }
  return found;
}

std::optional<committed> decode_entry(std::string_view data) {
  auto entry = read_entry(data);
  return entry ? layout::decode_committed(entry->what) : std::nullopt;
}

bool is_zeros(std::string_view data) {
  return data.find_first_not_of('\0') == data.npos;
}

std::vector<event> legible_events(std::string_view data, revision rev) {
  const auto size = entry_size(data);
  if (!size || *size > data.size())
    return {};
  auto guess = layout::decode_committed(data.substr(journal_entry::head_size, *size - journal_entry::head_size));
  return guess && guess->rev == rev ? std::move(guess->events) : std::vector<event>{};
}

/// `next_file`: the first revision of the following file, if there is one.
status inspect_file(journal_file_damage& file, std::optional<revision> next_file) {
  WEIR_TRY(auto text, read_journal_file(file.path));
  auto expected = file.first;
  std::string_view previous;
  revision newest_group;
  auto add_gap = [&](std::string_view damaged, revision upto, std::string_view following) {
    auto time_of = [](std::string_view entry) { return decode_entry(entry).value_or(committed{}).time; };
    file.gaps.push_back(
        {expected, revision{upto.value - 1}, time_of(previous), time_of(following), legible_events(damaged, expected)});
  };
  std::string_view rest = text;
  while (!is_zeros(rest) && expected != next_file) {
    auto entry = read_entry(rest);
    if (auto fix = entry ? std::nullopt : find_correction(rest, expected)) {
      fix->offset += text.size() - rest.size();
      text[fix->offset] = fix->value;
      file.corrections.emplace_back(expected, *fix);
      continue;
    }
    const auto damaged = rest;
    if (!entry || entry->rev < expected) {
      const auto further = find_entry(rest, revision{expected.value - 1});
      if (!further)
        break;
      rest.remove_prefix(*further);
      entry = read_entry(rest);
    }
    if (!entry)
      break;
    if (entry->rev > expected)
      add_gap(damaged, entry->rev, rest);
    previous = rest.substr(0, entry->size());
    rest.remove_prefix(entry->size());
    expected = revision{entry->rev.value + 1};
    newest_group = entry->group;
  }
  if (next_file) {
    if (expected < *next_file)
      add_gap(rest, *next_file, {});
    return {};
  }
  if (!is_zeros(rest))
    file.incomplete = expected;
  // The sectors of one write reach the disk in any order, so a gap in the newest group is an incomplete write, too.
  for (; !file.gaps.empty() && file.gaps.back().first >= newest_group; file.gaps.pop_back())
    file.incomplete = file.gaps.back().first;
  file.last = revision{file.incomplete.value_or(expected).value - 1};
  return {};
}

} // namespace

std::optional<byte_correction> find_correction(std::string_view data, revision rev) {
  if (data.size() < journal_entry::head_size || is_zeros(data.substr(0, journal_entry::head_size)))
    return std::nullopt;
  std::string copy{data.substr(0, max_corrected_entry)};
  std::vector<byte_correction> candidates;
  // `entry_size` refuses revision 0, which one wrong byte can make of a small one.
  auto head = copy.substr(0, size_field_end) + std::string(journal_entry::head_size - size_field_end, '\1');
  if (auto size = entry_size(head); size && *size <= copy.size())
    candidates = candidates_by_checksum(std::string_view{copy}.substr(0, *size));
  // A wrong size changes which bytes the checksum covers, so each other value has to be tried.
  for (auto offset = checksum_size; offset < size_field_end; ++offset)
    for (int value = 0; value <= 0xff; ++value)
      candidates.push_back({offset, static_cast<char>(value)});
  std::optional<byte_correction> found;
  for (const auto& fix : candidates) {
    const char before = std::exchange(copy[fix.offset], fix.value);
    const auto whole = before == fix.value ? std::nullopt : decode_entry(copy);
    copy[fix.offset] = before;
    if (whole && whole->rev == rev && std::exchange(found, fix))
      return std::nullopt; // ambiguous
  }
  return found;
}

status write_correction(const std::filesystem::path& file, byte_correction fix) {
  WEIR_TRY(auto target, open_descriptor(file, O_WRONLY));
  WEIR_CHECK(write_all_at(target.get(), as_bytes(std::string_view{&fix.value, 1}), fix.offset, file));
  return sync_file(target.get(), file);
}

result<std::vector<journal_file_damage>> inspect_journal(const std::filesystem::path& folder, bool newest_only) {
  std::vector<journal_file_damage> files;
  std::error_code failure;
  for (std::filesystem::directory_iterator at{folder, failure}, end; !failure && at != end; at.increment(failure)) {
    const auto stem = at->path().stem().string();
    std::uint64_t first = 0;
    const auto* parsed_to = std::from_chars(stem.data(), stem.data() + stem.size(), first).ptr;
    if (at->path().extension() == ".journal" && parsed_to == stem.data() + stem.size() && first != 0)
      files.push_back({at->path(), revision{first}, {}, {}, {}});
  }
  if (failure && failure != std::errc::no_such_file_or_directory)
    return os_error(failure.value(), "The journal folder cannot be read", folder);
  std::ranges::sort(files, {}, &journal_file_damage::first);
  if (newest_only && !files.empty())
    files.erase(files.begin(), files.end() - 1);
  for (std::size_t i = 0; i < files.size(); ++i)
    WEIR_CHECK(inspect_file(files[i], i + 1 < files.size() ? std::optional{files[i + 1].first} : std::nullopt));
  return files;
}

status fill_gaps(const journal_file_damage& file) {
  WEIR_TRY(const auto text, read_journal_file(file.path));
  std::map<revision, std::string> entries;
  std::string_view rest = text;
  for (revision last{file.first.value - 1}; auto offset = find_entry(rest, last);) {
    rest.remove_prefix(*offset);
    const auto entry = read_entry(rest).value_or(journal_entry{});
    last = entry.rev;
    entries[last] = rest.substr(0, entry.size());
    rest.remove_prefix(entry.size());
  }
  for (const auto& gap : file.gaps)
    for (auto rev = gap.first; rev <= gap.last; ++rev.value) {
      auto& entry = entries[rev];
      const auto begun = begin_entry(entry);
      layout::append_committed(entry, {rev, gap.after, {}, {}});
      seal_entry(entry, begun, rev, rev);
    }
  std::string filled;
  for (const auto& [rev, entry] : entries)
    filled += entry;
  return write_file_durably(file.path, as_bytes(filled));
}

} // namespace weir::records

#include "storage/records/format/journal_entry.hpp"

#include "storage/support/checksum.hpp"

#include <cstdint>

namespace weir::records {

namespace {

constexpr std::size_t size_at = 4, revision_at = 8, group_at = 16;

template <class T>
void put(std::string& out, std::size_t at, T value) {
  for (std::size_t i = 0; i < sizeof value; ++i)
    out[at + i] = static_cast<char>(value >> (8 * i));
}

template <class T>
T get(std::string_view data, std::size_t at) {
  T value = 0;
  for (std::size_t i = sizeof value; i-- > 0;)
    value = static_cast<T>(value << 8 | static_cast<std::uint8_t>(data[at + i]));
  return value;
}

std::uint32_t checksum(std::string_view entry) {
  return crc32c(as_bytes(entry.substr(size_at)));
}

} // namespace

std::size_t begin_entry(std::string& out) {
  auto at = out.size();
  out.append(journal_entry::head_size, '\0');
  return at;
}

void seal_entry(std::string& out, std::size_t at, revision rev, revision group) {
  put(out, at + size_at, static_cast<std::uint32_t>(out.size() - at - journal_entry::head_size));
  put(out, at + revision_at, rev.value);
  put(out, at + group_at, group.value);
  put(out, at, checksum(std::string_view{out}.substr(at)));
}

std::optional<std::size_t> entry_size(std::string_view data) {
  if (data.size() < journal_entry::head_size)
    return std::nullopt;
  auto size = journal_entry::head_size + get<std::uint32_t>(data, size_at);
  if (size > max_journal_entry || get<std::uint64_t>(data, revision_at) == 0)
    return std::nullopt;
  return size;
}

std::optional<journal_entry> read_entry(std::string_view data) {
  auto size = entry_size(data);
  if (!size || *size > data.size() || checksum(data.substr(0, *size)) != get<std::uint32_t>(data, 0))
    return std::nullopt;
  return journal_entry{revision{get<std::uint64_t>(data, revision_at)}, revision{get<std::uint64_t>(data, group_at)},
                       data.substr(journal_entry::head_size, *size - journal_entry::head_size)};
}

std::optional<std::size_t> find_entry(std::string_view data, revision last) {
  // So many entries can lie in between; few other bytes look like a revision of them.
  const auto most = last.value + 1 + data.size() / journal_entry::head_size;
  for (std::size_t at = 0; at + journal_entry::head_size <= data.size(); ++at) {
    auto rev = get<std::uint64_t>(data, at + revision_at);
    if (rev > last.value && rev <= most && read_entry(data.substr(at)))
      return at;
  }
  return std::nullopt;
}

} // namespace weir::records

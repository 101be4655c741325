#include "actors/store/holdings/pin_copy.hpp"

#include "messages/types/bytes.hpp"
#include "storage/support/checksum.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir {

namespace {

constexpr std::size_t quickly_written = 1u << 20; ///< bytes: so much is written anew whenever something is removed
constexpr std::size_t longest = 16u << 20;        ///< entry in bytes; what is damaged may have no end

/// An entry is followed by a space and its CRC-32C, except in older files.
std::string with_sum(const std::string& entry) {
  return entry + " " + std::to_string(crc32c(as_bytes(entry)));
}

std::string entry_of(std::string_view key, std::string_view value) {
  return "\n" + with_sum("+" + to_hex(as_bytes(key)) + " " + to_hex(as_bytes(value)) + ".");
}

std::optional<std::string> text_of(std::string_view hex) {
  auto found = from_hex(hex);
  return found ? std::optional{std::string{as_text(*found)}} : std::nullopt;
}

/// Calls `take` with each line: the file may be larger than the memory.
template <class F>
status each_line(const std::filesystem::path& file, F take) {
  WEIR_TRY(auto fd, open_descriptor(file, O_RDONLY));
  bytes buffer(quickly_written);
  std::string line;
  for (std::uint64_t offset = 0;; offset += buffer.size()) {
    WEIR_TRY(auto got, read_at(fd.get(), buffer, offset, file));
    for (auto rest = as_text(bytes_view{buffer}.first(got)); !rest.empty();) {
      auto end = std::min(rest.find('\n'), rest.size());
      if (line.size() <= longest)
        line += rest.substr(0, end);
      if (end < rest.size())
        take(std::exchange(line, {}));
      rest.remove_prefix(std::min(rest.size(), end + 1));
    }
    if (got < buffer.size()) {
      take(line);
      return {};
    }
  }
}

void apply(std::string_view entry, pin_copy::pins& to) {
  if (const auto end = entry.find(". "); end != std::string_view::npos) {
    if (entry != with_sum(std::string{entry.substr(0, end + 1)}))
      return; // a wrong bit would invent a pin
    entry = entry.substr(0, end + 1);
  }
  if (entry.size() < 2 || !entry.ends_with('.'))
    return;
  auto space = std::min(entry.find(' '), entry.size() - 1);
  auto key = text_of(entry.substr(1, space - 1));
  if (key && entry[0] == '-')
    to.erase(*key);
  auto value = entry[0] == '+' ? text_of(entry.substr(space + 1, entry.size() - space - 2)) : std::nullopt;
  if (key && value)
    to.insert_or_assign(*std::move(key), *std::move(value));
}

} // namespace

result<pin_copy::pins> pin_copy::read() const {
  pins found;
  auto done = each_line(file_, [&](std::string_view line) { apply(line, found); });
  if (!done && done.error().code != errc::not_found)
    return done.error();
  return found;
}

status pin_copy::write(const pins& all) {
  std::string text;
  for (const auto& [key, value] : all)
    text += entry_of(key, value);
  WEIR_CHECK(write_file_durably(file_, as_bytes(text), 0600));
  whole_ = text.size();
  return {};
}

status pin_copy::put(std::string_view key, std::string_view value) {
  return file_.empty() ? status{} : append(entry_of(key, value));
}

status pin_copy::remove(std::string_view key) {
  if (file_.empty())
    return {};
  std::error_code wrong;
  if (std::filesystem::file_size(file_, wrong) > quickly_written && !wrong)
    return append("\n" + with_sum("-" + to_hex(as_bytes(key)) + "."));
  WEIR_TRY(auto all, read());
  auto known = all.find(key);
  if (known == all.end())
    return {};
  all.erase(known);
  return write(all);
}

status pin_copy::append(const std::string& entry) {
  std::error_code wrong;
  if (!std::filesystem::exists(file_, wrong))
    return write_file_durably(file_, as_bytes(entry), 0600);
  WEIR_TRY(auto fd, open_descriptor(file_, O_WRONLY | O_APPEND));
  WEIR_CHECK(write_all(fd.get(), as_bytes(entry), file_));
  WEIR_CHECK(sync_file(fd.get(), file_));
  if (std::filesystem::file_size(file_, wrong) <= 2 * std::max<std::uintmax_t>(whole_, quickly_written) || wrong)
    return {};
  if (auto all = read())
    (void)write(*all); // the entry is there in any case
  return {};
}

} // namespace weir

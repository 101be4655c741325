#include "storage/datasets/name_escape.hpp"

#include "messages/types/text.hpp"

#include <optional>

namespace weir::datasets {

namespace {

constexpr std::string_view name_escape_mark = "\xef\xbf\xbd%", name_escape_digits = "0123456789ABCDEF";
constexpr std::size_t name_escape_size = name_escape_mark.size() + 2;

/// Returns the byte that the front of `text` stands for, if that is an escape.
std::optional<char> escaped_byte_at(std::string_view text) {
  if (text.size() < name_escape_size || !text.starts_with(name_escape_mark))
    return std::nullopt;
  const auto high = name_escape_digits.find(text[name_escape_size - 2]);
  const auto low = name_escape_digits.find(text[name_escape_size - 1]);
  if (high == std::string_view::npos || high < 8 || low == std::string_view::npos)
    return std::nullopt;
  return static_cast<char>(high << 4U | low);
}

} // namespace

std::string escape_name(std::string_view raw) {
  std::string out;
  while (!raw.empty()) {
    const auto byte = static_cast<std::uint8_t>(raw.front());
    const auto length = byte < 0x80 ? 1 : escaped_byte_at(raw) ? 0 : utf8_length(raw);
    if (length == 0)
      out.append(name_escape_mark).append({name_escape_digits[byte >> 4U], name_escape_digits[byte & 15U]});
    out.append(raw.substr(0, length));
    raw.remove_prefix(length == 0 ? 1 : length);
  }
  return out;
}

std::string unescape_name(std::string_view escaped) {
  std::string out;
  while (!escaped.empty()) {
    const auto byte = escaped_byte_at(escaped);
    out += byte.value_or(escaped.front());
    escaped.remove_prefix(byte ? name_escape_size : 1);
  }
  return out;
}

} // namespace weir::datasets

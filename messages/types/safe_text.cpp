#include "messages/types/safe_text.hpp"

#include "messages/types/bytes.hpp"
#include "messages/types/cid.hpp"
#include "messages/types/text.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace {

/// The code point of a multi-byte character that a terminal acts on, or 0.
std::uint32_t wide_control(std::string_view character) {
  auto byte = [&](std::size_t i) { return std::uint32_t{static_cast<unsigned char>(character[i])}; };
  if (character.size() == 2)
    return byte(0) == 0xC2 && byte(1) < 0xA0 ? byte(1) : 0;
  if (character.size() != 3 || byte(0) != 0xE2)
    return 0;
  const auto code = 0x2000U | (byte(1) & 0x3FU) << 6U | (byte(2) & 0x3FU);
  return (code >= 0x2028 && code <= 0x202E) || (code >= 0x2066 && code <= 0x2069) ? code : 0;
}

bool is_alphanumeric(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/// The length of the run of letters, digits and `extra` at the front.
std::size_t word_length(std::string_view text, std::string_view extra) {
  auto belongs = [&](char c) { return is_alphanumeric(c) || extra.find(c) != extra.npos; };
  return static_cast<std::size_t>(std::ranges::find_if_not(text, belongs) - text.begin());
}

// Each of the next functions returns the length of the secret at the front of `text`, or 0.

std::size_t token_length(std::string_view text) {
  constexpr std::size_t min_length = 30;
  const auto length = text.starts_with("weir_")    ? word_length(text, "-_")
                      : text.starts_with("whsec_") ? word_length(text, "_+/=")
                      : text.starts_with("eyJ")    ? word_length(text, "-_.")
                                                   : 0;
  // Tokens are random, so they have upper-case letters, unlike a folder called weir_something.
  const bool random = text.substr(0, length).find_first_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ") != text.npos;
  return length >= min_length && random ? length : 0;
}

std::size_t hex_key_length(std::string_view text) {
  constexpr std::size_t min_digits = 48; // also a key that lost some digits; a 0x address has 40
  const std::size_t prefix = text.starts_with("0x") || text.starts_with("0X") ? 2 : 0;
  const auto end = std::min(text.find_first_not_of("0123456789abcdefABCDEF", prefix), text.size());
  if (end < prefix + min_digits)
    return 0;
  const auto rest = text.substr(end);
  const bool file_name = rest.size() > 1 && rest[0] == '.' && is_alphanumeric(rest[1]);
  const bool multihash = end == 68 && text.starts_with("1220");
  return file_name || multihash || cid::parse(text.substr(0, end)) ? 0 : word_length(text, "");
}

std::size_t base64_key_length(std::string_view text) {
  constexpr std::size_t digits = 43; // of 32 bytes
  const bool key = text.size() > digits && text[digits] == '=' && word_length(text.substr(0, digits), "+/") == digits;
  return key ? digits + 1 : 0;
}

/// BIP-39 words have 3 to 8 letters. A sentence seldom has twelve such words in a row without one of the common ones.
std::size_t seed_length(std::string_view text) {
  constexpr std::array<std::string_view, 12> not_in_bip39{"the", "and", "not", "for", "with", "from",
                                                          "was", "are", "has", "its", "than", "but"};
  constexpr std::size_t min_words = 11; // also a seed that lost a word
  std::size_t words = 0, end = 0;
  for (std::size_t at = 0; at < text.size(); at = text.find_first_not_of(" ,\t\r\n+", end)) {
    const auto word = ascii_lower(text.substr(at, word_length(text.substr(at, 9), "")));
    if (word.size() < 3 || word.size() > 8 || word.find_first_of("0123456789") != word.npos
        || std::ranges::find(not_in_bip39, word) != not_in_bip39.end())
      break;
    ++words;
    end = at + word.size();
  }
  return words >= min_words ? end : 0;
}

/// Removes the user information and the query of every URL.
std::string redact_urls(std::string_view text, std::string_view mark) {
  std::string out;
  for (auto scheme = text.find("://"); scheme != text.npos; scheme = text.find("://")) {
    out += text.substr(0, scheme + 3);
    text.remove_prefix(scheme + 3);
    auto url = text.substr(0, text.find_first_of(" \t\n\")"));
    text.remove_prefix(url.size());
    if (auto at = url.substr(0, url.find_first_of("/?")).rfind('@'); at != url.npos) {
      out += mark;
      url.remove_prefix(at);
    }
    const auto query = url.find('?');
    out += url.substr(0, query);
    if (query != url.npos)
      out.append("?").append(mark);
  }
  return out.append(text);
}

} // namespace

std::string escape_controls(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto length = utf8_length(text);
    const auto character = text.substr(0, std::max<std::size_t>(length, 1));
    text.remove_prefix(character.size());
    const char c = character[0];
    if (length == 1 ? (c >= ' ' && c != '\x7F') || c == '\t' : length > 1 && wide_control(character) == 0)
      out += character;
    else
      for (std::size_t i = 0; i < character.size(); ++i)
        out.append("\\x").append(to_hex(as_bytes(character.substr(i, 1))));
  }
  return out;
}

std::string escape_controls_in_json(std::string_view json) {
  std::string out;
  while (!json.empty()) {
    const auto character = json.substr(0, std::max<std::size_t>(utf8_length(json), 1));
    json.remove_prefix(character.size());
    const auto code = character == "\x7F" ? 0x7FU : wide_control(character);
    if (code == 0)
      out += character;
    else
      out.append("\\u").append(to_hex(bytes{static_cast<std::uint8_t>(code >> 8U), static_cast<std::uint8_t>(code)}));
  }
  return out;
}

std::string redact_secrets(std::string_view text) {
  constexpr std::string_view mark = "[redacted]";
  std::string out;
  while (!text.empty()) {
    const auto secret =
        std::max({token_length(text), hex_key_length(text), base64_key_length(text), seed_length(text)});
    const auto step = secret != 0 ? secret : std::max<std::size_t>(word_length(text, ""), 1);
    out += secret != 0 ? mark : text.substr(0, step);
    text.remove_prefix(step);
  }
  return redact_urls(out, mark);
}

} // namespace weir

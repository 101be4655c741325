#include "adapters/gateway/media_type.hpp"

#include "adapters/http/content.hpp"
#include "messages/types/text.hpp"
#include "storage/ipld/dag_json.hpp"
#include "storage/ipld/utf8.hpp"

#include <algorithm>
#include <array>

namespace weir::gateway {

namespace {

using namespace std::string_view_literals;

struct magic_number {
  std::size_t offset;
  std::string_view text, extension;
};

constexpr std::array magic_numbers{
    magic_number{0, "\x89PNG\r\n\x1a\n", ".png"},
    magic_number{0, "\xff\xd8\xff", ".jpg"},
    magic_number{0, "GIF87a", ".gif"},
    magic_number{0, "GIF89a", ".gif"},
    magic_number{8, "WEBPVP8", ".webp"},
    magic_number{8, "WAVEfmt ", ".wav"},
    magic_number{4, "ftypavif", ".avif"},
    magic_number{4, "ftypisom", ".mp4"},
    magic_number{4, "ftypmp4", ".mp4"},
    magic_number{0, "\x1a\x45\xdf\xa3", ".webm"},
    magic_number{0, "OggS\0"sv, ".ogg"},
    magic_number{0, "fLaC\0"sv, ".flac"},
    magic_number{0, "ID3\x03", ".mp3"},
    magic_number{0, "ID3\x04", ".mp3"},
    magic_number{0, "%PDF-", ".pdf"},
    magic_number{0, "PK\x03\x04", ".zip"},
    magic_number{0, "\x1f\x8b\x08", ".gz"},
    magic_number{0, "\0asm"sv, ".wasm"},
    magic_number{257, "ustar", ".tar"},
};

constexpr std::string_view utf8_label = "; charset=utf-8";

bool has_control_bytes(std::string_view text) {
  return std::ranges::any_of(text, [](unsigned char c) { return c < 0x20 && (c < '\t' || c > '\r') && c != 0x1b; });
}

/// Looks for `@charset "NAME"` at the start of a style sheet, or for `charset=NAME` in a meta tag of a page.
bool declares_other_charset(std::string_view sample, bool is_html) {
  const auto text = ascii_lower(sample);
  const auto names_other = [](std::string_view rest) {
    rest.remove_prefix(std::min(rest.find_first_not_of("=\"' \t\r\n"), rest.size()));
    return !rest.starts_with("utf-8") && !rest.starts_with("utf8");
  };
  if (!is_html)
    return text.starts_with("@charset") && names_other(std::string_view{text}.substr(8));
  for (auto start = text.find("<meta"); start != text.npos;) {
    const auto end = std::min(text.find('>', start), text.size());
    const auto tag = std::string_view{text}.substr(start, end - start);
    for (auto at = tag.find("charset"); at != tag.npos; at = tag.find("charset", at + 1))
      if (const auto next = tag.find_first_not_of(" \t\r\n", at + 7); next != tag.npos && tag[next] == '=')
        return names_other(tag.substr(next));
    start = text.find("<meta", end);
  }
  return false;
}

bool is_utf8_sample(std::string_view text, bool complete) {
  // The sample may end in the middle of a character.
  for (std::size_t cut = 0; cut <= (complete ? 0 : 3) && cut <= text.size(); ++cut)
    if (ipld::valid_utf8(text.substr(0, text.size() - cut)))
      return true;
  return false;
}

std::string_view text_extension(std::string_view text, bool complete) {
  if (text.starts_with("\xef\xbb\xbf"))
    text.remove_prefix(3);
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  const auto begins = [text](std::string_view start) { return http::same_name(text.substr(0, start.size()), start); };
  if (begins("<!doctype html") || begins("<html") || begins("<head") || begins("<body"))
    return ".html";
  if (begins("<svg") || (begins("<?xml") && text.find("<svg") != text.npos))
    return ".svg";
  if (begins("<?xml"))
    return ".xml";
  if (!begins("{") && !begins("["))
    return ".txt";
  if (complete)
    return ipld::decode_dag_json(text, ipld::json_dialect::plain) ? ".json" : ".txt";
  const auto first_value = text.find_first_not_of("[{ \t\r\n");
  return first_value != text.npos && text[first_value] == '"' ? ".json" : ".txt";
}

} // namespace

std::string_view sniff_type(bytes_view start, bool complete) {
  const auto text = as_text(start);
  for (const auto& magic : magic_numbers)
    if (magic.offset <= text.size() && text.substr(magic.offset).starts_with(magic.text))
      return http::mime_type(magic.extension);
  if (has_control_bytes(text))
    return unknown_type;
  const auto extension = text_extension(text, complete);
  return extension == ".html" || is_utf8_sample(text, complete) ? http::mime_type(extension) : unknown_type;
}

bool claims_utf8(std::string_view type) {
  return type.ends_with(utf8_label);
}

std::string_view without_wrong_charset(std::string_view type, bytes_view start, bool complete) {
  if (!claims_utf8(type))
    return type;
  const auto plain = type.substr(0, type.size() - utf8_label.size());
  const auto text = as_text(start);
  const bool is_html = plain == "text/html";
  const bool declares_other = (is_html || plain == "text/css") && declares_other_charset(text, is_html);
  return declares_other || !is_utf8_sample(text, complete) ? plain : type;
}

std::string content_disposition(bool attachment, std::string_view filename) {
  std::string ascii;
  for (const char c : filename) {
    const auto byte = static_cast<unsigned char>(c);
    if ((byte & 0xc0) != 0x80) // One underscore stands for a whole UTF-8 character.
      ascii += byte < 0x20 || byte > 0x7e || "\"\\/<>%"sv.find(c) != std::string_view::npos ? '_' : c;
  }
  auto value = std::string{attachment ? "attachment" : "inline"} + "; filename=\"" + ascii + '"';
  if (ascii != filename)
    value += "; filename*=UTF-8''" + http::percent_encode(filename);
  return value;
}

} // namespace weir::gateway

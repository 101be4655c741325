#include "adapters/gateway/media_type.hpp"

#include "adapters/http/content.hpp"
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

bool is_plain_text(std::string_view text, bool complete) {
  const auto is_binary = [](unsigned char c) { return c < 0x20 && (c < '\t' || c > '\r') && c != 0x1b; };
  if (std::ranges::any_of(text, is_binary))
    return false;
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
  return is_plain_text(text, complete) ? http::mime_type(text_extension(text, complete)) : unknown_type;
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

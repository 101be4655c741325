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

struct named_type {
  std::string_view extension, type;
};

/// The types that Kubo's gateway gives, beyond those of `http::mime_type`.
constexpr std::array named_types{
    named_type{"7z", "application/x-7z-compressed"},
    named_type{"aac", "audio/aac"},
    named_type{"apk", "application/vnd.android.package-archive"},
    named_type{"apng", "image/apng"},
    named_type{"atom", "application/atom+xml"},
    named_type{"avi", "video/x-msvideo"},
    named_type{"bmp", "image/bmp"},
    named_type{"bz2", "application/x-bzip2"},
    named_type{"deb", "application/vnd.debian.binary-package"},
    named_type{"doc", "application/msword"},
    named_type{"docx", "application/vnd.openxmlformats-officedocument.wordprocessingml.document"},
    named_type{"eml", "message/rfc822"},
    named_type{"eps", "application/postscript"},
    named_type{"epub", "application/epub+zip"},
    named_type{"geojson", "application/geo+json"},
    named_type{"glb", "model/gltf-binary"},
    named_type{"gltf", "model/gltf+json"},
    named_type{"heic", "image/heic"},
    named_type{"ics", "text/calendar; charset=utf-8"},
    named_type{"iso", "application/x-iso9660-image"},
    named_type{"jfif", "image/jpeg"},
    named_type{"jsonld", "application/ld+json"},
    named_type{"jxl", "image/jxl"},
    named_type{"m3u8", "application/vnd.apple.mpegurl"},
    named_type{"m4a", "audio/mp4"},
    named_type{"m4s", "video/iso.segment"},
    named_type{"m4v", "video/mp4"},
    named_type{"mkv", "video/x-matroska"},
    named_type{"mov", "video/quicktime"},
    named_type{"mpd", "application/dash+xml"},
    named_type{"mpeg", "video/mpeg"},
    named_type{"mpg", "video/mpeg"},
    named_type{"odp", "application/vnd.oasis.opendocument.presentation"},
    named_type{"ods", "application/vnd.oasis.opendocument.spreadsheet"},
    named_type{"odt", "application/vnd.oasis.opendocument.text"},
    named_type{"oga", "audio/ogg"},
    named_type{"ogv", "video/ogg"},
    named_type{"opus", "audio/ogg"},
    named_type{"otf", "font/otf"},
    named_type{"ppt", "application/vnd.ms-powerpoint"},
    named_type{"pptx", "application/vnd.openxmlformats-officedocument.presentationml.presentation"},
    named_type{"ps", "application/postscript"},
    named_type{"rar", "application/vnd.rar"},
    named_type{"rdf", "application/rdf+xml"},
    named_type{"rss", "application/x-rss+xml"},
    named_type{"rtf", "application/rtf"},
    named_type{"shtml", "text/html; charset=utf-8"},
    named_type{"srt", "text/plain; charset=utf-8"},
    named_type{"text", "text/plain; charset=utf-8"},
    named_type{"tif", "image/tiff"},
    named_type{"tiff", "image/tiff"},
    named_type{"tsv", "text/tab-separated-values; charset=utf-8"},
    named_type{"ttf", "font/ttf"},
    named_type{"vtt", "text/vtt; charset=utf-8"},
    named_type{"webmanifest", "application/manifest+json"},
    named_type{"xht", "application/xhtml+xml"},
    named_type{"xhtml", "application/xhtml+xml"},
    named_type{"xls", "application/vnd.ms-excel"},
    named_type{"xlsx", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"},
    named_type{"xsl", "application/xslt+xml"},
    named_type{"xz", "application/x-xz"},
    named_type{"zst", "application/zstd"},
};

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
    magic_number{8, "AVI LIST", ".avi"},
    magic_number{4, "ftypqt  ", ".mov"},
    magic_number{4, "ftypM4A ", ".m4a"},
    magic_number{4, "ftypM4V ", ".m4v"},
    magic_number{4, "ftypheic", ".heic"},
    magic_number{0, "II*\0"sv, ".tiff"},
    magic_number{0, "MM\0*"sv, ".tiff"},
    magic_number{0, "wOFF", ".woff"},
    magic_number{0, "wOF2", ".woff2"},
    magic_number{0, "OTTO\0"sv, ".otf"},
    magic_number{0, "glTF\x02", ".glb"},
    magic_number{0, "{\\rtf", ".rtf"},
    magic_number{0, "%!PS-Adobe-", ".ps"},
    magic_number{0, "Rar!\x1a\x07", ".rar"},
    magic_number{0, "7z\xbc\xaf\x27\x1c", ".7z"},
    magic_number{0, "\3757zXZ\0"sv, ".xz"},
    magic_number{0, "\x28\xb5\x2f\xfd", ".zst"},
    magic_number{4, "1AY&SY", ".bz2"},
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
  // The other tags of https://mimesniff.spec.whatwg.org/#identifying-a-resource-with-an-unknown-mime-type
  constexpr std::array tags{"<script"sv, "<iframe"sv, "<h1"sv,    "<div"sv, "<font"sv, "<table"sv,
                            "<a"sv,      "<style"sv,  "<title"sv, "<b"sv,   "<br"sv,   "<p"sv};
  const auto is_first_tag = [&](std::string_view tag) { return begins(tag) && text.find_first_of(" >") == tag.size(); };
  if (begins("<!doctype html") || begins("<html") || begins("<head") || begins("<body")
      || std::ranges::any_of(tags, is_first_tag))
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

std::string_view type_of_name(std::string_view name) {
  if (const auto dot = name.rfind('.'); dot != name.npos)
    for (const auto& known : named_types)
      if (http::same_name(known.extension, name.substr(dot + 1)))
        return known.type;
  return http::mime_type(name);
}

std::string_view sniff_type(bytes_view start, bool complete) {
  const auto text = as_text(start);
  for (const auto& magic : magic_numbers)
    if (magic.offset <= text.size() && text.substr(magic.offset).starts_with(magic.text))
      return type_of_name(magic.extension);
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

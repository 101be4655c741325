#include "node/api/s3/xml_writer.hpp"

#include "adapters/http/url.hpp"
#include "storage/ipld/utf8.hpp"

namespace weir::api::s3 {

namespace {

/// Whether the bytes are one UTF-8 character that XML 1.0 excludes.
bool is_excluded_from_xml(std::string_view c) {
  if (c.size() == 1)
    return static_cast<unsigned char>(c[0]) < ' ' && c != "\t" && c != "\n" && c != "\r";
  return c == "\xEF\xBF\xBE" || c == "\xEF\xBF\xBF";
}

} // namespace

std::string representable_in_xml(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const auto lead = static_cast<unsigned char>(text[0]);
    auto character = text.substr(0, lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : lead >= 0xc0 ? 2 : 1);
    const bool is_valid = ipld::valid_utf8(character);
    character = is_valid ? character : character.substr(0, 1);
    if (is_valid && !is_excluded_from_xml(character))
      out += character;
    else
      out += http::percent_encode(character, false);
    text.remove_prefix(character.size());
  }
  return out;
}

std::string restore_from_xml(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto encoded = text.substr(0, text.starts_with("%EF") ? 9 : 3);
    const auto decoded = text[0] == '%' ? http::percent_decode(encoded).value_or("") : std::string{};
    const bool was_encoded = is_excluded_from_xml(decoded);
    out += was_encoded ? std::string_view{decoded} : text.substr(0, 1);
    text.remove_prefix(was_encoded ? encoded.size() : 1);
  }
  return out;
}

} // namespace weir::api::s3

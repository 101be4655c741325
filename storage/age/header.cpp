#include "storage/age/header.hpp"

#include "messages/types/multibase.hpp"
#include "storage/age/primitives.hpp"
#include "storage/hash/hmac.hpp"

#include <algorithm>

namespace weir::age {

namespace {

constexpr std::string_view stanza_start = "-> ", mac_start = "---", x25519_type = "X25519";
constexpr std::size_t body_columns = 64, share_size = 32, mac_size = 32;
constexpr std::size_t wrapped_key_size = 16 + primitives::aead_tag_size;

struct x25519_stanza {
  bytes share, wrapped_key;
};

struct parsed_header {
  std::vector<x25519_stanza> stanzas;
  bytes_view authenticated;
  bytes mac;
};

error invalid_age_header(std::string_view reason) {
  return fail(errc::malformed, "Invalid age header: " + std::string{reason} + ".");
}

error oversized_age_header() {
  return fail(errc::too_large, "The age header is too large.", {}, std::to_string(max_header_size));
}

result<std::string_view> take_header_line(std::string_view& text) {
  const auto end = text.find('\n');
  if (end == std::string_view::npos)
    return invalid_age_header("it is truncated");
  const auto line = text.substr(0, end);
  text.remove_prefix(end + 1);
  return line;
}

result<bytes> decode_header_base64(std::string_view text) {
  auto decoded = base_decode(multibase::base64, text);
  if (!decoded)
    return invalid_age_header("a value is not canonical base64 without padding");
  return decoded;
}

result<std::vector<std::string_view>> split_stanza_arguments(std::string_view line) {
  std::vector<std::string_view> arguments;
  for (;;) {
    const auto argument = line.substr(0, line.find(' '));
    if (argument.empty() || !std::ranges::all_of(argument, [](char c) { return c > ' ' && c <= '~'; }))
      return invalid_age_header("a stanza argument is empty or not printable ASCII");
    arguments.push_back(argument);
    if (argument.size() == line.size())
      return arguments;
    line.remove_prefix(argument.size() + 1);
  }
}

result<bytes> take_stanza_body(std::string_view& text) {
  std::string encoded;
  for (;;) {
    WEIR_TRY(const auto line, take_header_line(text));
    if (line.size() > body_columns)
      return invalid_age_header("a line of a stanza has more than 64 columns");
    encoded += line;
    if (line.size() < body_columns)
      return decode_header_base64(encoded);
  }
}

/// Reads the stanza that starts with `argument_line`, and keeps it if its type is X25519.
status take_stanza(std::string_view argument_line, std::string_view& text, std::vector<x25519_stanza>& out) {
  WEIR_TRY(const auto arguments, split_stanza_arguments(argument_line));
  WEIR_TRY(auto body, take_stanza_body(text));
  if (arguments[0] != x25519_type)
    return {};
  if (arguments.size() != 2)
    return invalid_age_header("an X25519 stanza must have two arguments");
  WEIR_TRY(auto share, decode_header_base64(arguments[1]));
  if (share.size() != share_size || body.size() != wrapped_key_size)
    return invalid_age_header("the share and the body of an X25519 stanza must have 32 bytes each");
  out.push_back({std::move(share), std::move(body)});
  return {};
}

result<parsed_header> parse_age_header(bytes_view header) {
  if (header.size() > max_header_size)
    return oversized_age_header();
  auto text = as_text(header);
  if (!text.starts_with(version_line))
    return invalid_age_header("the first line must be age-encryption.org/v1");
  text.remove_prefix(version_line.size());
  parsed_header parsed;
  std::size_t count = 0;
  for (; text.starts_with(stanza_start); ++count) {
    if (count == max_stanzas)
      return fail(errc::too_large, "The age header has too many stanzas.", {}, std::to_string(max_stanzas));
    WEIR_TRY(const auto line, take_header_line(text));
    WEIR_CHECK(take_stanza(line.substr(stanza_start.size()), text, parsed.stanzas));
  }
  if (count == 0 || !text.starts_with("--- "))
    return invalid_age_header("it must have at least one stanza, and then a MAC");
  parsed.authenticated = header.first(header.size() - text.size() + mac_start.size());
  WEIR_TRY(const auto line, take_header_line(text));
  WEIR_TRY(parsed.mac, decode_header_base64(line.substr(mac_start.size() + 1)));
  if (parsed.mac.size() != mac_size || !text.empty())
    return invalid_age_header("it must end with a MAC of 32 bytes");
  return parsed;
}

result<primitives::key> wrapping_key(const primitives::key& shared, bytes_view share, const identity& recipient) {
  secret<share_size + identity::size> salt;
  std::ranges::copy(recipient.reveal_recipient(), std::ranges::copy(share, salt.writable().begin()).out);
  return primitives::hkdf_sha256(shared.reveal(), salt.reveal(), "age-encryption.org/v1/X25519");
}

result<primitives::key> header_mac(const file_key& key, bytes_view authenticated) {
  WEIR_TRY(const auto mac_key, primitives::hkdf_sha256(key.reveal(), {}, "header"));
  return primitives::hmac_sha256(mac_key, authenticated);
}

result<file_key> unwrap_file_key(const std::vector<x25519_stanza>& stanzas, identities keys) {
  for (const auto& candidate : keys)
    for (const auto& stanza : stanzas) {
      WEIR_TRY(const auto shared, primitives::x25519(candidate.reveal(), stanza.share));
      WEIR_TRY(const auto wrapping, wrapping_key(shared, stanza.share, candidate));
      file_key key;
      WEIR_TRY(const bool matches, primitives::aead_decrypt(wrapping, {}, stanza.wrapped_key, key.writable()));
      if (matches)
        return key;
    }
  return fail(errc::forbidden, "The data was encrypted for another key, or its age header is damaged.");
}

} // namespace

result<new_header> make_header(const identity& recipient) {
  new_header made;
  primitives::key ephemeral;
  WEIR_CHECK(primitives::fill_random(made.key.writable()));
  WEIR_CHECK(primitives::fill_random(ephemeral.writable()));
  WEIR_TRY(const auto share, primitives::x25519_public(ephemeral.reveal()));
  WEIR_TRY(const auto shared, primitives::x25519(ephemeral.reveal(), recipient.reveal_recipient()));
  WEIR_TRY(const auto wrapping, wrapping_key(shared, share.reveal(), recipient));
  std::array<std::uint8_t, wrapped_key_size> wrapped{};
  WEIR_CHECK(primitives::aead_encrypt(wrapping, {}, made.key.reveal(), wrapped));

  std::string text{version_line};
  text.append(stanza_start).append(x25519_type).append(" ").append(base_encode(multibase::base64, share.reveal()));
  text.append("\n").append(base_encode(multibase::base64, wrapped)).append("\n").append(mac_start);
  WEIR_TRY(const auto mac, header_mac(made.key, as_bytes(text)));
  text.append(" ").append(base_encode(multibase::base64, mac.reveal())).append("\n");
  made.text = to_bytes(as_bytes(text));
  return made;
}

result<std::optional<std::size_t>> find_header_end(bytes_view data) {
  const auto text = as_text(data).substr(0, max_header_size);
  if (!version_line.starts_with(text.substr(0, version_line.size())))
    return invalid_age_header("the first line must be age-encryption.org/v1");
  // No line of a stanza starts with three dashes.
  const auto mac = text.find("\n---");
  const auto end = mac == std::string_view::npos ? mac : text.find('\n', mac + 1);
  if (end != std::string_view::npos)
    return std::optional{end + 1};
  if (text.size() == max_header_size)
    return oversized_age_header();
  return std::optional<std::size_t>{};
}

result<file_key> open_header(bytes_view header, identities keys) {
  WEIR_TRY(const auto parsed, parse_age_header(header));
  WEIR_TRY(auto key, unwrap_file_key(parsed.stanzas, keys));
  WEIR_TRY(const auto mac, header_mac(key, parsed.authenticated));
  if (!equal_in_constant_time(as_text(mac.reveal()), as_text(parsed.mac)))
    return fail(errc::corrupt, "The age header does not match its MAC.");
  return key;
}

} // namespace weir::age

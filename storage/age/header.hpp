#pragma once
// The text header of an age v1 file, which wraps the file key for each
// recipient and ends with a MAC. Parsing is strict: it accepts only the grammar
// of https://c2sp.org/age with canonical base64. ASCII armor is not supported.
#include "storage/age/identity.hpp"

namespace weir::age {

inline constexpr std::string_view version_line = "age-encryption.org/v1\n";

/// Limits of a header that is read. Each X25519 stanza costs one key agreement for each identity.
inline constexpr std::size_t max_header_size = 64 << 10;
inline constexpr std::size_t max_stanzas = 128;
/// Size of every header that Weir writes, which has one X25519 stanza.
inline constexpr std::size_t written_header_size = 168;

using file_key = secret<16>;

struct new_header {
  bytes text;
  file_key key;
};

/// Draws a file key and an ephemeral secret from OpenSSL's generator, and wraps the key for `recipient`.
result<new_header> make_header(const identity& recipient);

/// Size of the header at the start of `data`, or nothing if it needs more bytes. Only `open_header` validates it.
/// errc::malformed if `data` does not start like an age v1 file, errc::too_large over `max_header_size`.
result<std::optional<std::size_t>> find_header_end(bytes_view data);

/// Unwraps the file key of exactly one header and verifies the MAC. Stanzas of other types are ignored.
/// errc::malformed, errc::too_large; errc::forbidden if no identity matches; errc::corrupt for a wrong MAC.
result<file_key> open_header(bytes_view header, identities keys);

} // namespace weir::age

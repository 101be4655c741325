#pragma once
// Keyed hashes (RFC 2104), for request signatures.
#include "storage/hash/digest.hpp"
#include "storage/hash/sha1.hpp"

namespace weir {

sha256_digest keyed_sha256(bytes_view key, std::string_view text);
sha1_stream::digest keyed_sha1(bytes_view key, std::string_view text);

/// The time that it takes does not depend on where the texts differ.
bool equal_in_constant_time(std::string_view a, std::string_view b);

} // namespace weir

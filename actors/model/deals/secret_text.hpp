#pragma once
// A secret key as people hand it over: 32 bytes in hex (with or without 0x, as browser wallets export it) or base64,
// or Lotus's key info (a JSON object with Type "secp256k1" and the key in base64), plain or in hex. Line breaks and
// spaces do not count. The text never appears in an error.
#include "storage/filecoin/keys.hpp"

namespace weir {

result<filecoin::secret_key> parse_secret(std::string_view text);

/// As `lotus wallet export` prints it.
std::string secret_text(const filecoin::secret_key& key);

} // namespace weir

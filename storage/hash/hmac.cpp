#include "storage/hash/hmac.hpp"

#include <nettle/hmac.h>
#include <nettle/memops.h>

#undef sha256_digest // a macro of Nettle, and a type of ours

namespace weir {

sha256_digest keyed_sha256(bytes_view key, std::string_view text) {
  hmac_sha256_ctx state{};
  sha256_digest out{};
  hmac_sha256_set_key(&state, key.size(), key.data());
  hmac_sha256_update(&state, text.size(), as_bytes(text).data());
  hmac_sha256_digest(&state, out.size(), out.data());
  return out;
}

sha1_stream::digest keyed_sha1(bytes_view key, std::string_view text) {
  hmac_sha1_ctx state{};
  sha1_stream::digest out{};
  hmac_sha1_set_key(&state, key.size(), key.data());
  hmac_sha1_update(&state, text.size(), as_bytes(text).data());
  hmac_sha1_digest(&state, out.size(), out.data());
  return out;
}

bool equal_in_constant_time(std::string_view a, std::string_view b) {
  return a.size() == b.size() && memeql_sec(a.data(), b.data(), a.size()) != 0;
}

} // namespace weir

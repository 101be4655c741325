#pragma once
// SHA-1, which S3 offers as a checksum.
#include "messages/types/bytes.hpp"

#include <array>

#include <nettle/sha1.h>

namespace weir {

class sha1_stream {
public:
  using digest = std::array<std::uint8_t, SHA1_DIGEST_SIZE>;

  sha1_stream() { sha1_init(&state_); }
  void update(bytes_view data) { sha1_update(&state_, data.size(), data.data()); }
  digest finish() {
    digest out{};
    sha1_digest(&state_, out.size(), out.data());
    return out;
  }

private:
  sha1_ctx state_{};
};

} // namespace weir

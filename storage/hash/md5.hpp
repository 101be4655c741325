#pragma once
// MD5, which S3 uses for ETags and Content-MD5. It detects accidents, not attacks.
#include "messages/types/bytes.hpp"

#include <array>

#include <nettle/md5.h>

namespace weir {

class md5_stream {
public:
  using digest = std::array<std::uint8_t, MD5_DIGEST_SIZE>;

  md5_stream() { md5_init(&state_); }
  void update(bytes_view data) {
    if (!data.empty())
      md5_update(&state_, data.size(), data.data());
  }
  /// The digest of the bytes so far.
  digest current() const {
    digest out{};
    auto copy = state_;
    md5_digest(&copy, out.size(), out.data());
    return out;
  }

private:
  md5_ctx state_{};
};

} // namespace weir

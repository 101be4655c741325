#pragma once
// Encrypts and decrypts whole age v1 files, as streams in flat memory or as
// buffers. After an error, a stream returns that error from every call.
#include "storage/age/payload.hpp"

#include <functional>

namespace weir::age {

/// Takes the next bytes. Its error stops the stream.
using sink = std::function<status(bytes_view)>;

class encryptor {
public:
  /// Writes the header and the nonce of a new file to `out`.
  static result<encryptor> create(const identity& recipient, sink out);

  status write(bytes_view plain);
  /// Writes the last chunk. Later calls fail with errc::precondition.
  status finish();

private:
  encryptor(const payload_cipher& cipher, sink out) : cipher_{cipher}, out_{std::move(out)} {}
  status emit(bool last);

  payload_cipher cipher_;
  sink out_;
  bytes plain_, encrypted_;
  std::uint64_t index_ = 0;
  status state_;
};

/// Gives `out` only authenticated chunks. The plaintext is complete only if `finish` succeeds.
/// Errors: those of `open_header` and of the sink; errc::corrupt for a changed, truncated or extended payload.
class decryptor {
public:
  decryptor(identities keys, sink out) : keys_{keys.begin(), keys.end()}, out_{std::move(out)} {}

  status write(bytes_view encrypted);
  status finish();

private:
  status consume(bytes_view encrypted);
  status read_header(bytes_view& encrypted);
  status emit_chunk();

  std::vector<identity> keys_;
  sink out_;
  std::optional<std::size_t> header_size_;
  std::optional<payload_cipher> cipher_;
  bytes encrypted_, plain_;
  std::uint64_t index_ = 0;
  bool ended_ = false; ///< the last chunk has been decrypted
  status state_;
};

/// A new age file of `encrypted_size(plain.size())` bytes.
result<bytes> encrypt(bytes_view plain, const identity& recipient);
/// The plaintext of a whole file. Errors as for `decryptor`.
result<bytes> decrypt(bytes_view file, identities keys);

} // namespace weir::age

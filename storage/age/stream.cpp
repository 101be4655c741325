#include "storage/age/stream.hpp"

#include <algorithm>

namespace weir::age {

namespace {

/// Moves bytes from the front of `data` until `buffer` has `size` of them.
void fill_buffer_to(bytes& buffer, std::size_t size, bytes_view& data) {
  const auto part = data.first(std::min(data.size(), size - buffer.size()));
  buffer.insert(buffer.end(), part.begin(), part.end());
  data = data.subspan(part.size());
}

sink appending_to(bytes& out) {
  return [&out](bytes_view data) {
    out.insert(out.end(), data.begin(), data.end());
    return status{};
  };
}

} // namespace

result<encryptor> encryptor::create(const identity& recipient, sink out) {
  WEIR_TRY(const auto file, payload_cipher::create(recipient));
  WEIR_CHECK(out(file.header));
  WEIR_CHECK(out(file.nonce));
  return encryptor{file.cipher, std::move(out)};
}

status encryptor::emit(bool last) {
  encrypted_.resize(plain_.size() + tag_size);
  WEIR_CHECK(cipher_.encrypt_chunk(index_++, last, plain_, encrypted_));
  plain_.clear();
  return out_(encrypted_);
}

status encryptor::write(bytes_view plain) {
  while (state_ && !plain.empty()) {
    // A full chunk waits for the next byte, because it may be the last one.
    if (plain_.size() == chunk_size)
      state_ = emit(false);
    else
      fill_buffer_to(plain_, chunk_size, plain);
  }
  return state_;
}

status encryptor::finish() {
  if (state_)
    state_ = emit(true);
  if (!state_)
    return state_;
  state_ = fail(errc::precondition, "The age file is already finished.");
  return {};
}

/// Collects the header and the nonce, and opens the cipher once both are complete.
status decryptor::read_header(bytes_view& encrypted) {
  if (!header_size_) {
    const auto before = encrypted_.size();
    auto ahead = encrypted;
    fill_buffer_to(encrypted_, max_header_size, ahead);
    WEIR_TRY(header_size_, find_header_end(encrypted_));
    encrypted_.resize(header_size_.value_or(encrypted_.size()));
    encrypted = encrypted.subspan(encrypted_.size() - before);
    return {};
  }
  fill_buffer_to(encrypted_, *header_size_ + nonce_size, encrypted);
  if (encrypted_.size() < *header_size_ + nonce_size)
    return {};
  const bytes_view both = encrypted_;
  WEIR_TRY(cipher_, payload_cipher::open(both.first(*header_size_), both.last(nonce_size), keys_));
  keys_.clear();
  encrypted_.clear();
  return {};
}

status decryptor::emit_chunk() {
  plain_.resize(encrypted_.size() - std::min(encrypted_.size(), tag_size));
  // Only the tag tells whether a full chunk is the last one.
  if (!cipher_->decrypt_chunk(index_, false, encrypted_, plain_)) {
    WEIR_CHECK(cipher_->decrypt_chunk(index_, true, encrypted_, plain_));
    ended_ = true;
  }
  ++index_;
  encrypted_.clear();
  return out_(plain_);
}

status decryptor::consume(bytes_view encrypted) {
  while (!encrypted.empty()) {
    if (ended_)
      return fail(errc::corrupt, "The age file continues after its last chunk.");
    if (!cipher_) {
      WEIR_CHECK(read_header(encrypted));
      continue;
    }
    fill_buffer_to(encrypted_, encrypted_chunk_size, encrypted);
    if (encrypted_.size() == encrypted_chunk_size)
      WEIR_CHECK(emit_chunk());
  }
  return {};
}

status decryptor::write(bytes_view encrypted) {
  if (state_)
    state_ = consume(encrypted);
  return state_;
}

status decryptor::finish() {
  if (state_ && !cipher_)
    state_ = fail(errc::malformed, "The age file ends within its header or nonce.");
  if (state_ && !ended_)
    state_ = emit_chunk();
  return state_;
}

result<bytes> encrypt(bytes_view plain, const identity& recipient) {
  bytes file;
  file.reserve(encrypted_size(plain.size()));
  WEIR_TRY(auto stream, encryptor::create(recipient, appending_to(file)));
  WEIR_CHECK(stream.write(plain));
  WEIR_CHECK(stream.finish());
  return file;
}

result<bytes> decrypt(bytes_view file, identities keys) {
  bytes plain;
  plain.reserve(file.size());
  decryptor stream{keys, appending_to(plain)};
  WEIR_CHECK(stream.write(file));
  WEIR_CHECK(stream.finish());
  return plain;
}

} // namespace weir::age

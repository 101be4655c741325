#pragma once
// Small helpers for assembling wire bytes.
#include "messages/types/bytes.hpp"

namespace weir::libp2p {

inline void append(bytes& out, bytes_view data) {
  out.insert(out.end(), data.begin(), data.end());
}

inline bytes concat(bytes_view first, bytes_view second) {
  auto out = to_bytes(first);
  append(out, second);
  return out;
}

/// Moves bytes from the front of `in` to `out` until `out` has `size` bytes. Returns whether it has that many.
inline bool fill_to(bytes& out, std::size_t size, bytes_view& in) {
  if (out.size() < size) {
    auto count = size - out.size() < in.size() ? size - out.size() : in.size();
    append(out, in.first(count));
    in = in.subspan(count);
  }
  return out.size() >= size;
}

} // namespace weir::libp2p

#pragma once
// Protocol Buffers through protozero, with `status` in place of exceptions and of its assertions on wire types.
#include "messages/types/bytes.hpp"
#include "messages/types/result.hpp"

#include <functional>

namespace weir::libp2p::pb {

/// A field with another wire type than the reader expects yields 0 or empty data.
struct field {
  std::uint32_t number = 0;
  std::uint64_t value = 0; ///< of a varint field
  bytes_view data;         ///< of a length-delimited field; it points into the message
  std::uint64_t fixed = 0; ///< of a fixed64 field
};

/// Calls `visit` for each field in order and stops at its first error. errc::malformed for an invalid encoding.
status read(bytes_view message, const std::function<status(const field&)>& visit);

void put_uint(bytes& out, std::uint32_t number, std::uint64_t value);
void put_fixed64(bytes& out, std::uint32_t number, std::uint64_t value);
void put_bytes(bytes& out, std::uint32_t number, bytes_view data);
/// Writes one length-delimited field that holds `head` followed by `tail`.
void put_bytes(bytes& out, std::uint32_t number, bytes_view head, bytes_view tail);

} // namespace weir::libp2p::pb

#pragma once
// The wire format of Protocol Buffers, through protozero, for DAG-PB, UnixFS and libp2p.
// https://protobuf.dev/programming-guides/encoding
#include "messages/types/bytes.hpp"
#include "messages/types/varint.hpp"

namespace weir::protobuf {

enum class wire : std::uint8_t { varint = 0, fixed64 = 1, bytes = 2, fixed32 = 5 };

struct field {
  std::uint32_t number = 0;
  wire type = wire::varint;
  std::uint64_t value = 0; ///< of a varint or a fixed field
  bytes_view data;         ///< of a bytes field
};

/// Reads fields off the front of a message.
class reader {
public:
  explicit reader(bytes_view data) : rest_{data} {}
  bool done() const { return rest_.empty(); }
  /// Nothing when the message is malformed (groups and over-long varints included).
  std::optional<field> next();
  /// Also accepts varints that are not in their shortest form. Only data that is hashed has to be canonical.
  std::optional<field> next_lenient();

private:
  bytes_view rest_;
};

void put_varint_field(bytes& out, std::uint32_t number, std::uint64_t value);
void put_fixed64_field(bytes& out, std::uint32_t number, std::uint64_t value);
void put_bytes_field(bytes& out, std::uint32_t number, bytes_view data);
/// Writes one field that holds `head` followed by `tail`.
void put_joined_field(bytes& out, std::uint32_t number, bytes_view head, bytes_view tail);

inline std::size_t varint_field_size(std::uint64_t value) {
  return 1 + varint_size(value);
}

inline std::size_t bytes_field_size(std::size_t size) {
  return 1 + varint_size(size) + size;
}

} // namespace weir::protobuf

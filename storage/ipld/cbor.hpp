#pragma once
// The encoding of CBOR items (RFC 8949) with definite lengths. DAG-CBOR and Filecoin's tuples add their rules to it.
#include "messages/types/bytes.hpp"
#include "messages/types/cid.hpp"

namespace weir::cbor {

enum major_type : std::uint8_t { unsigned_int, negative_int, byte_string, text_string, array, table, tag, simple };
inline constexpr std::uint64_t link_tag = 42;

struct item_head {
  std::uint8_t kind = simple;
  std::uint8_t info = 0; ///< the low five bits of the first byte
  std::uint64_t argument = 0;
  const char* problem = nullptr; ///< why it could not be read
};

/// The `info` of the shortest head with this argument.
inline unsigned shortest_info(std::uint64_t n) {
  return n < 24 ? static_cast<unsigned>(n) : n <= 0xff ? 24 : n <= 0xffff ? 25 : n <= 0xffffffff ? 26 : 27;
}

inline bool is_shortest(const item_head& head) {
  return head.info == shortest_info(head.argument);
}

/// The number of bytes that follow the first one.
inline std::size_t argument_size(unsigned info) {
  return info < 24 ? 0 : std::size_t{1} << (info - 24);
}

/// Removes a head from the front of `in`.
inline item_head take_head(bytes_view& in) {
  if (in.empty())
    return {.problem = "it is truncated"};
  item_head head{static_cast<std::uint8_t>(in[0] >> 5), static_cast<std::uint8_t>(in[0] & 31)};
  in = in.subspan(1);
  if (head.info > 27)
    return {.problem = "a length is indefinite or reserved"};
  const auto size = argument_size(head.info);
  if (in.size() < size)
    return {.problem = "it is truncated"};
  head.argument = size == 0 ? head.info : 0;
  for (const auto byte : in.first(size))
    head.argument = head.argument << 8 | byte;
  in = in.subspan(size);
  return head;
}

inline void put_head(bytes& out, unsigned kind, std::uint64_t argument) {
  const auto info = shortest_info(argument);
  out.push_back(static_cast<std::uint8_t>(kind << 5 | info));
  for (auto i = argument_size(info); i-- > 0;)
    out.push_back(static_cast<std::uint8_t>(argument >> (8 * i)));
}

inline void put_string(bytes& out, major_type kind, bytes_view data) {
  put_head(out, kind, data.size());
  out.insert(out.end(), data.begin(), data.end());
}

inline void put_link(bytes& out, const cid& target) {
  put_head(out, tag, link_tag);
  put_head(out, byte_string, target.data().size() + 1);
  out.push_back(0); // multibase "identity"
  out.insert(out.end(), target.data().begin(), target.data().end());
}

} // namespace weir::cbor

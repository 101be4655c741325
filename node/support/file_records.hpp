#pragma once
// The format and limits of `POST /file-stream`. Both bodies are records of a number and some bytes: a file's size and
// name in the request, and its position in the request and its bytes in the response.
#include "messages/types/varint.hpp"

#include <optional>

namespace weir::file_records {

inline constexpr std::size_t max_files = 32'768;
inline constexpr std::size_t max_request_size = 4 << 20;
inline constexpr std::size_t max_file_size = 4 << 20;
inline constexpr std::size_t max_header_size = 20;

struct record {
  std::uint64_t number = 0;
  bytes_view data;
};

inline void append(bytes& out, std::uint64_t number, bytes_view data) {
  put_varint(out, number);
  put_varint(out, data.size());
  out.insert(out.end(), data.begin(), data.end());
}

/// Removes the first record from `in`. Leaves `in` unchanged if that record is incomplete or invalid.
inline std::optional<record> take(bytes_view& in) {
  auto rest = in;
  const auto number = take_varint(rest);
  const auto size = take_varint(rest);
  if (!number || !size || *size > rest.size())
    return std::nullopt;
  in = rest.subspan(*size);
  return record{*number, rest.first(*size)};
}

} // namespace weir::file_records

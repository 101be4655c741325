#pragma once
// The rows of the block index (pieces/block_index.hpp), which the ledger also reads.
#include "messages/types/varint.hpp"
#include "storage/records/store.hpp"

namespace weir::block_index_rows {

inline constexpr const char* table = "piece-blocks";

using place_key = std::tuple<std::string, cid>; ///< multihash, piece

/// Calls `visit(piece, offset, length)` for each piece that has the block.
template <class Visitor>
status each_place(const records::record_store& records, bytes_view multihash, const Visitor& visit) {
  const auto prefix = records::encode_prefix(std::string{as_text(multihash)});
  return records.local_scan(table, {prefix, {}}, [&](std::string_view key, std::string_view value) {
    const auto parts = records::decode_key<place_key>(key);
    auto rest = as_bytes(value);
    const auto offset = take_varint(rest), length = take_varint(rest);
    if (parts && offset && length)
      visit(std::get<1>(*parts), *offset, *length);
    return true;
  });
}

} // namespace weir::block_index_rows

#pragma once
// Compresses a plain CAR into the format of seek_table.hpp. Versions of zstd give different bytes for the same input,
// so a pack is compressed once and then only copied: compressing it again would not give its piece.
#include "messages/types/bytes.hpp"
#include "messages/types/result.hpp"
#include "storage/pieces/piece_file.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace weir::encrypted {

/// The size of a frame tells how alike its bytes are, so bytes that must not be compared get separate frames.
struct frame_layout {
  std::vector<std::uint64_t> cuts{};            ///< ascending offsets at which a new frame begins
  std::uint64_t stored_from = ~std::uint64_t{}; ///< the bytes from here on are framed, but not compressed
};

/// Streams the compressed pack to `out` and returns its size. It uses up to five threads, 20 MiB and the table.
/// Returns nothing, and has written less than the CAR's size, if compression saves less than 1/32 or needs too many
/// frames. errc::changed if the source gives another size than it declared, and the errors of the source and of `out`.
result<std::optional<std::uint64_t>> compress_pack(const segment_source& plain, const frame_layout& layout,
                                                   const byte_sink& out);

/// The size of the sample as one frame, and at most its own.
std::uint64_t compressed_size_of(bytes_view sample);

/// Whether so few bytes are worth the decompression on every read.
inline bool is_worth_compressing(std::uint64_t compressed_size, std::uint64_t plain_size) {
  return compressed_size < plain_size - plain_size / 32;
}

} // namespace weir::encrypted

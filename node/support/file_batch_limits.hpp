#pragma once
// The limits of `GET /file-batch`.
#include <cstddef>

namespace weir::file_batch_limits {

inline constexpr std::size_t max_files = 256;
inline constexpr std::size_t max_file_size = 64 << 10;
inline constexpr std::size_t max_bytes = 1 << 20; ///< The node starts no further file once it has read this much.

} // namespace weir::file_batch_limits

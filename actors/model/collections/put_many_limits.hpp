#pragma once
// The limits of one upload of many small files, which the node enforces and its senders observe.
#include <cstddef>

namespace weir::put_many_limits {

inline constexpr std::size_t max_files = 1000;
inline constexpr std::size_t max_file_size = 128 << 10;
inline constexpr std::size_t max_bytes = 2 << 20;      ///< of the files together
inline constexpr std::size_t max_list_bytes = 1 << 20; ///< of the JSON line that lists them in an HTTP body

} // namespace weir::put_many_limits

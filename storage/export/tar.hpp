#pragma once
// Headers of a tar archive (POSIX pax): one of 512 bytes for each entry, and
// before it another pair for what it has no room for.
#include "messages/types/bytes.hpp"

#include <cstdint>
#include <string>

namespace weir {

struct tar_entry {
  enum class kind : char { file = '0', symlink = '2', folder = '5' } type = kind::file;
  std::string path;
  std::uint64_t size = 0;        ///< of a file
  std::string target;            ///< of a link
  std::uint32_t mode = 0;        ///< permission bits
  std::int64_t modified = 0;     ///< seconds since 1970
  std::uint32_t nanoseconds = 0; ///< and so much
};

inline constexpr std::size_t tar_block = 512;
/// Zeros behind the last entry.
inline constexpr std::size_t tar_end = 2 * tar_block;

void add_tar_header(bytes& to, const tar_entry& e);
/// Fills the last block of a file whose bytes were added.
void add_tar_padding(bytes& to, std::uint64_t file_size);

} // namespace weir

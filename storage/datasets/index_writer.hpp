#pragma once
// Writes the index of a data set from its manifests in one pass, children before parents. Memory: about one block for
// each folder on the current path, and one number for each CAR.
#include "storage/datasets/scanner.hpp"
#include "storage/ipld/block_io.hpp"

namespace weir::datasets {

/// A folder is sharded when its entries exceed this size. A block can be half as large again, plus one path.
inline constexpr std::size_t index_block_target = 256 << 10;

struct written_index {
  cid root;
  std::uint64_t files = 0, bytes = 0;     ///< of the data set
  std::uint64_t blocks = 0, dag_size = 0; ///< of the index
  std::set<std::size_t> cars{};           ///< the positions of the CARs that it refers to
};

enum class mtime_precision : std::uint8_t { omitted, seconds, nanoseconds };
/// `block_target` is at least 8 KiB. A file whose parts are not all in `entries` is left out. Modes are written
/// wherever an entry has one.
result<written_index> write_index(catalog& entries, block_sink& sink, std::size_t block_target,
                                  const interruption& check, mtime_precision mtimes = mtime_precision::omitted);

} // namespace weir::datasets

#pragma once
// Leaves read to where they stay: the bytes of a large file go from the kernel
// into the buffers of the CAR that is being written, are hashed there, and only
// the frames' heads are filled in. Without it every byte would be copied once
// more, a tenth of what an import costs.
#include "storage/support/bulk_reader.hpp"
#include "storage/unixfs/file_importer.hpp"

namespace weir {

/// A sink that has such places.
class leaf_places {
public:
  virtual ~leaf_places() = default;
  /// Where the bytes of the next raw leaves (SHA-256, of `size` bytes each)
  /// will be, as many as it has at once and `out` holds; returns how many.
  /// Leaves are then put from there in this order, and nothing else is put
  /// before the last of them: what was read there would be overwritten. One
  /// that is not kept (a duplicate) moves those after it.
  virtual std::size_t places(std::size_t size, std::span<std::uint8_t*> out) = 0;
};

/// Reads files chunk by chunk into such places.
class placed_reader {
public:
  /// `places` may be null: nothing is read then.
  placed_reader(leaf_places* places, const unixfs::profile& how);

  /// The next whole chunks of a file. Returns how many bytes; 0 where this is not the way to read them.
  /// errc::changed when the file has become shorter; those of the reader and the importer.
  result<std::uint64_t> read(bulk_reader& from, unixfs::file_importer& importer);

private:
  leaf_places* places_;
  std::size_t chunk_ = 0;
};

/// Of a file that is not what it was when its import began.
error changed_while_read(const std::string& path);

} // namespace weir

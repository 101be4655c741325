#pragma once
// Reads a UnixFS file out of any source of blocks, from any offset on, leaf by
// leaf. Memory: one leaf, one spare buffer, and the nodes from the root down.
//
// The DAG may be anyone's, so nothing in it is believed: a child must have
// just the size that its parent says, depth is limited, and empty children are
// never opened, so that every block read gives at least one byte.
#include "storage/ipld/block_io.hpp"
#include "storage/unixfs/data.hpp"

#include <functional>
#include <memory>

namespace weir::unixfs {

inline constexpr std::size_t max_file_depth = 64; ///< nodes from the root to a leaf

/// Errors of all: errc::malformed (the CID is the value), errc::too_large (too
/// deep), those of the source.
class file_reader {
public:
  /// Reads the root. errc::precondition when it is a folder or a symlink.
  static result<std::unique_ptr<file_reader>> open(block_source& source, const cid& root);
  ~file_reader();

  std::uint64_t size() const;
  const attributes& attr() const;
  std::uint64_t position() const { return position_; }

  /// The next byte will be this one; errc::invalid_range behind the end.
  status seek(std::uint64_t offset);

  /// Says where the caller will stop. The source is then told of the blocks before that offset at once, and of no
  /// others.
  void set_end(std::uint64_t offset) { end_ = offset; }

  /// The next bytes, at least one and at most `max`, valid until the next call;
  /// empty at the end.
  result<bytes_view> next(std::size_t max);
  /// Keeps the bytes that `next` returned last valid beyond the next call.
  std::shared_ptr<const void> leaf_owner() const { return leaf_owner_; }
  /// `length` bytes from `offset` on, less when the file ends before. Stops at the first error of `sink`. Going on
  /// where the last one ended reads no block twice. After an error it can be called again.
  status read(std::uint64_t offset, std::uint64_t length, const std::function<status(bytes_view)>& sink);
  /// The same bytes in one buffer. A range that is exactly one leaf shares the leaf's buffer instead of copying it.
  result<std::shared_ptr<const bytes>> read(std::uint64_t offset, std::uint32_t length);

private:
  struct node;
  struct spare_buffer;
  struct level {
    std::shared_ptr<const node> parent;
    std::size_t next_child = 0;
    std::size_t expected = 0; ///< the source was told of the children before this one
  };
  explicit file_reader(block_source& source);
  result<std::shared_ptr<const node>> load(const cid& id);
  void enter(std::shared_ptr<const node> n);
  void expect_from(level& at, std::size_t child);
  status to_next_leaf();

  block_source& source_;
  std::shared_ptr<const node> root_;
  std::vector<level> way_; ///< open nodes from the root down
  bytes block_;            ///< the block that was read last
  bytes_view leaf_;        ///< what is left of the present leaf
  std::shared_ptr<const node> leaf_owner_;
  std::uint64_t skip_ = 0; ///< bytes to pass over before the next one
  std::uint64_t position_ = 0;
  std::optional<std::uint64_t> end_;
  std::size_t in_a_row_ = 0;            ///< blocks that were read since the last seek
  std::shared_ptr<spare_buffer> spare_; ///< null until the first large leaf
};

/// `file_reader::read`, once.
status read_file(block_source& source, const cid& root, std::uint64_t offset, std::uint64_t length,
                 const std::function<status(bytes_view)>& sink);

} // namespace weir::unixfs

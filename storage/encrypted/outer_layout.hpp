#pragma once
// The layout of an encrypted piece (docs/internals/encrypted-pieces.md):
//
//   plain CAR -> age v1 file -> one UnixFS file in the outer CAR -> zero filling
//
//   outer CAR = front, group, group, …
//   front     = CAR header, raw leaf with the age header and nonce, root node
//   group     = raw leaves of one age chunk each, then the node that links them
//
// Every position follows from the size of the plain CAR, which the root node
// states. So the front is all that a reader needs besides an identity.
#include "messages/types/cid.hpp"
#include "storage/encrypted/range_reader.hpp"

namespace weir::encrypted {

/// What a record keeps of an encrypted piece. None of it is secret, and all of it is in the piece's front.
struct envelope {
  cid root;                     ///< root of the outer CAR, and the label of its deals
  bytes header;                 ///< age header, 168 bytes
  bytes nonce;                  ///< age payload nonce, 16 bytes
  std::uint64_t plain_size = 0; ///< size of the plain CAR, including attachments

  friend bool operator==(const envelope&, const envelope&) = default;
};

/// Exact size of the outer CAR, without filling. A plain size over 64 GiB gives a size that no piece holds.
std::uint64_t outer_size(std::uint64_t plain_size);

/// The largest plain CAR that fits a piece of `padded_size`; every smaller one fits too. It is over 0.9 of the piece
/// from 8 KiB, and over 0.99 from 4 MiB. Zero if nothing fits or the size is not that of a piece.
std::uint64_t max_plain_size(std::uint64_t padded_size);

/// Bytes at the start of any encrypted piece of `padded_size` that contain its front: at most 56 KiB.
std::uint64_t max_front_size(std::uint64_t padded_size);

/// Positions in the outer CAR for one plain size. Extents are whole frames.
class outer_layout {
public:
  /// errc::invalid_argument for an empty plain CAR, errc::too_large over 64 GiB.
  static result<outer_layout> of(std::uint64_t plain_size);

  std::uint64_t plain_size() const { return plain_size_; }
  std::uint64_t size() const;
  std::uint64_t front_size() const { return front_size_; }

  std::uint64_t chunks() const { return chunks_; }
  std::uint64_t groups() const { return (chunks_ - 1) / group_chunks_ + 1; }
  /// Chunks in every group but the last: a power of two from 16 to 1,024, near the square root of `chunks()`.
  std::uint64_t group_chunks() const { return group_chunks_; }
  std::uint64_t chunks_in(std::uint64_t group) const;

  /// The part of the plain CAR that a chunk encrypts.
  extent plain_extent(std::uint64_t chunk) const;
  extent leaf_frame(std::uint64_t chunk) const;
  extent node_frame(std::uint64_t group) const;
  /// The group that contains an offset from `front_size()` to `size()`.
  std::uint64_t group_at(std::uint64_t offset) const;

  /// Bytes of the age file below a group's node, and the size of that node's block.
  std::uint64_t file_size_of(std::uint64_t group) const;
  std::uint64_t node_size_of(std::uint64_t group) const;

private:
  explicit outer_layout(std::uint64_t plain_size);

  std::uint64_t plain_size_, chunks_, group_chunks_;
  std::uint64_t group_size_ = 0, front_size_ = 0;
};

} // namespace weir::encrypted

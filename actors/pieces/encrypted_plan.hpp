#pragma once
// Plans encrypted pieces. Each has one segment, the plain CAR, which all its contents share. That CAR also has to hold
// its block offsets and the directory of its attachments, and to fit the piece once it is encrypted. Pure arithmetic.
#include "actors/pieces/plan.hpp"

#include <span>

namespace weir {

/// An upper bound of what contents add to a plain CAR, in bytes.
struct plain_measure {
  std::uint64_t roots = 0;   ///< in the CAR's header
  std::uint64_t frames = 0;  ///< the blocks with their lengths and CIDs
  std::uint64_t offsets = 0; ///< in the attachment of block offsets
  std::uint64_t root_count = 0;

  static plain_measure of_root(const cid& root);
  static plain_measure of_block(const planned_block& block);

  plain_measure operator+(const plain_measure& more) const {
    return {roots + more.roots, frames + more.frames, offsets + more.offsets, root_count + more.root_count};
  }
  /// The size of a plain CAR with only this in it, and without a part of the catalog.
  std::uint64_t plain_size() const;
  /// The padded size of its piece.
  std::uint64_t padded_size(const piece_options& options) const;
};

/// The indexes of the items that go into each piece. Every item has to fit the largest piece.
std::vector<std::vector<std::size_t>> distribute_encrypted(std::span<const plain_measure> items,
                                                           const piece_options& options);

/// The contents with a block that does not fit the largest encrypted piece.
std::vector<unpackable> too_large_to_encrypt(const std::vector<content_blocks>& contents, const piece_options& options);

/// errc::too_large for a content of `too_large_to_encrypt`.
result<std::vector<planned_piece>> plan_encrypted_pieces(std::vector<content_blocks> contents,
                                                         const piece_options& options);

} // namespace weir

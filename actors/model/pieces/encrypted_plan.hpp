#pragma once
// Plans encrypted pieces. Each has one segment, the plain CAR, which all its contents share. That CAR also has to hold
// its block offsets, its name list and the directory of its attachments, and to fit the piece once it is encrypted.
// Pure arithmetic.
#include "actors/model/pieces/overflow.hpp"

#include <span>

namespace weir {

/// An upper bound of what contents add to a plain CAR, in bytes.
struct plain_measure {
  std::uint64_t roots = 0;   ///< in the CAR's header
  std::uint64_t frames = 0;  ///< the blocks with their lengths and CIDs
  std::uint64_t offsets = 0; ///< in the attachment of block offsets
  std::uint64_t names = 0;   ///< in the name list

  static plain_measure of_root(const cid& root);
  static plain_measure of_block(const planned_block& block);

  plain_measure operator+(const plain_measure& more) const {
    return {roots + more.roots, frames + more.frames, offsets + more.offsets, names + more.names};
  }
  /// The size of a plain CAR with only this in it, and without a part of the catalog.
  std::uint64_t plain_size() const;
  /// The padded size of its piece.
  std::uint64_t padded_size(const piece_options& options) const;
};

/// What a file of `weir sync` with a path of 60 bytes adds, for estimates.
inline constexpr std::uint64_t typical_name_size = 640;

/// How many bytes of a name list the contents with these blocks may take: about a quarter of the largest piece, and no
/// more than their largest block leaves.
std::uint64_t room_for_names(const content_blocks& c, const piece_options& options);

/// The first roots of the segment, as many as a reader accepts in a CAR's header. The name list has all of them.
std::vector<cid> header_roots(const planned_segment& car);

/// The indexes of the items that go into each piece. Every item has to fit the largest piece.
std::vector<std::vector<std::size_t>> distribute_encrypted(std::span<const plain_measure> items,
                                                           const piece_options& options);

/// Flags the items that wait for the next bucket. `rank_of` takes an item's index. `has_other_pieces`: the plan has
/// full pieces besides those of these items.
std::vector<bool> choose_encrypted_overflow(std::span<const plain_measure> items, const waiting_rank& rank_of,
                                            const piece_options& options, bool has_other_pieces = false);

/// The contents with a block that does not fit the largest encrypted piece.
std::vector<unpackable> too_large_to_encrypt(const std::vector<content_blocks>& contents, const piece_options& options);

/// Each piece has its contents in the given order. errc::too_large for a content of `too_large_to_encrypt`.
result<std::vector<planned_piece>> plan_encrypted_pieces(std::vector<content_blocks> contents,
                                                         const piece_options& options,
                                                         piece_overflow* overflow = nullptr);

} // namespace weir

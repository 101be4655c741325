#pragma once
// How much of a piece is still wanted, and by whom: its deals are paid for
// whole. Pure functions of a reader.
#include "storage/records/reader.hpp"

#include <set>

namespace weir {

/// A piece of which less than one part in so many is wanted is not renewed. What is left of it takes a quarter of the
/// room then, or less. With more it is not worth that its owners wait anew for providers, and for half of it hardly
/// anything would be saved: sizes of pieces are powers of two.
inline constexpr std::uint64_t least_wanted_part = 4;

/// An upper bound of what contents take in a CAR, so that a new piece never looks mostly dead.
template <class Contents>
std::uint64_t max_packed_size(const Contents& c, std::uint64_t count = 1) {
  constexpr std::uint64_t per_block = 80, per_content = 256;
  return c.dag_size + c.blocks * per_block + count * per_content;
}

struct wanted_part {
  std::set<content_id> who;
  bool can_leave = true;   ///< all of them, to be packed anew
  std::uint64_t bytes = 0; ///< of the piece
};
/// Stops as soon as the part is not little. It is then incomplete, and cannot leave.
result<wanted_part> wanted_part_of(const records::reader& state, const cid& piece);

/// False for a content that is only with providers and needs no copies any more: it ends with their deals.
bool wants_its_piece(const content& c);

/// Who was promised more copies than everybody else in the piece, where deals of a piece apart cost less than the
/// further deals of this one. Empty as well when one of them cannot leave.
result<std::set<content_id>> promised_too_much_for(const records::reader& state, const piece& p);

/// So little that it is packed anew where it can be.
bool is_little(const wanted_part& wanted, const piece& of);

} // namespace weir

#pragma once
// Chooses the contents of a full bucket that wait for the next one. A piece has the size of a power of two, so a few
// contents too many double its price. Pure arithmetic, which the packer and the estimate share.
#include "actors/model/pieces/plan.hpp"

#include <optional>
#include <span>

namespace weir {

/// Returns the rank of a content by its number: lower for an older one, and nothing if it must be packed now.
using waiting_rank = std::function<std::optional<std::int64_t>(std::uint32_t number)>;

/// What a planner needs to leave contents out, and where it lists them.
struct piece_overflow {
  waiting_rank rank_of;
  std::vector<planned_part> left_out{};
};

struct overflow_item {
  std::uint64_t size = 0; ///< what it takes of a piece
  std::optional<std::int64_t> rank;
};

/// The last piece of a plan.
struct overflowing_piece {
  std::vector<overflow_item> items;
  std::uint64_t padded_size = 0;
  bool is_only_piece = true;
  /// The padded size of a piece with `count` items of `size` bytes in all.
  std::function<std::uint64_t(std::uint64_t size, std::size_t count)> padded_size_for;
};

/// Flags the items that wait, if the rest makes a fuller piece. The only piece of a plan always keeps an item.
std::vector<bool> choose_overflow(const overflowing_piece& last, const piece_options& options);

/// Plans plain pieces again without their overflow. `has_other_pieces`: the plan has full pieces besides these.
std::vector<planned_piece> without_overflow(std::vector<planned_piece> pieces, const piece_options& options,
                                            piece_overflow& overflow, bool has_other_pieces = false);

} // namespace weir

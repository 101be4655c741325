#pragma once
// Which warm pieces are mostly dead, and when those whose contents go into one bucket are worth repacking together.
// Without a network, the gain is the room in the vaults, and there are no fees.
#include "actors/support/domain.hpp"
#include "messages/types/warm.hpp"

#include <set>
#include <span>

namespace weir::warm {

/// A removed content counts as live for this long, so that a piece is not repacked in the middle of being emptied.
inline constexpr epoch_delta repacking_delay = epochs_per_day;
/// The most contents that one transaction moves.
inline constexpr std::size_t contents_per_move = 4096;

/// Contents that agree in these share their next piece, and so its fees.
struct repacking_target {
  owner_id owner{}; ///< of a named bucket
  std::string bucket{};
  provider_filter providers{};
  std::uint32_t copies = 0;
  bool is_encrypted = false;

  friend bool operator==(const repacking_target&, const repacking_target&) = default;
};

/// A piece of which over half is dead. The sizes are those of one copy.
struct sparse_piece {
  cid piece{};
  repacking_target target{};
  std::uint64_t live = 0, dead = 0;
  epoch dead_since{0};          ///< the mean, by bytes
  bool is_under_way = false;    ///< other contents have left it already
  std::set<content_id> split{}; ///< move as parts
};

struct piece_review {
  std::optional<sparse_piece> sparse{}; ///< none if the piece stays
  std::set<content_id> contents{};      ///< to move next, whole
  bool has_offloaded = false;
  bool needs_measure = false;   ///< it may be sparse: see part_sizes.hpp
  bool may_change_soon = false; ///< contents were just removed, or lack copies
};

/// Reads the contents of the piece, until half of it is found to be live. With `is_pruning`, a removed content is dead
/// at once, and a twentieth of dead bytes is enough.
result<piece_review> review_piece(const domain& env, const cid& piece_id, bool is_pruning = false);
/// Whether groups of contents fill half of the piece. Unlike `review_piece`, it counts equal contents several times.
result<bool> seems_mostly_live(const records::reader& state, const piece& p);
/// errc::changed unless the contents of a review can still leave their piece.
status check_movable(const records::reader& state, const cid& piece_id, const std::set<content_id>& contents);
/// Whether the content can leave a piece now.
result<bool> can_repack(const records::reader& state, const content& c);
/// Leaves out the pieces that share a split content with one that has more dead bytes. It moves one part at a time.
void drop_overlapping(std::vector<sparse_piece>& pieces);

enum class repacking_gain : std::uint8_t {
  none,
  within_year, ///< a year of the saved rent pays the fees
  due,         ///< the dead bytes have cost as much as the fees that the pieces share
};

/// If pieces keep dying at an even rate, repacking them whenever they are `due` costs the least: the rent of dead bytes
/// grows with the square of the interval, and the shared fees are paid once for each. `extra` bytes are stored too.
repacking_gain gain_of_repacking(const price_list& prices, std::span<const sparse_piece> pieces, std::uint64_t extra,
                                 epoch now);

/// Whether these pieces of one target are repacked now. With `may_wait`, those that are not due wait as long as the
/// target has other pieces that could join them.
result<bool> should_repack(const domain& env, const records::reader& state, std::span<const sparse_piece> pieces,
                           bool may_wait);

} // namespace weir::warm

#pragma once
// Finds the blocks of one file in the pieces that it may use, and keeps which of those it needs.
#include "actors/model/pieces/draining.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"
#include "messages/types/records.hpp"

#include <functional>
#include <map>
#include <set>

namespace weir::queue {

/// A block of the file. An inner node has its bytes, and a leaf can be read again at `offset`.
struct file_block {
  cid id;
  std::uint64_t offset = 0, size = 0;
  bytes data{};

  bool is_leaf() const { return id.codec() == codec::raw; }
};

class piece_usage {
public:
  /// Returns a placement in one of these pieces that the file may use, if there is one.
  using part_finder = std::function<result<std::optional<placement>>(const std::vector<cid>&)>;

  /// `stretch_size` is the full piece of the draining rule. `find_part` is asked for blocks that no offered piece has.
  piece_usage(block_index index, std::uint64_t stretch_size, part_finder find_part)
      : index_{std::move(index)}, stretch_size_{stretch_size}, find_part_{std::move(find_part)} {}

  /// The file may use the piece of this placement.
  void offer(const placement& at);
  /// The file needs that piece, because it was just written for it.
  void require(const placement& at);

  /// Whether a usable piece has the block. The file then needs that piece.
  result<bool> use(const file_block& block);
  /// Whether the file needs the piece, and enough of it.
  bool is_well_used(const cid& piece_id) const;
  std::size_t used_pieces() const;

  /// The pieces whose blocks should be stored again, so that their rent can end.
  std::vector<cid> choose_drained() const;
  /// All blocks that the file has in one of those, in the order of the piece.
  std::vector<file_block> blocks_in(const cid& piece_id) const;
  /// The file no longer needs those blocks of the piece. It still needs a piece that was required meanwhile.
  void release(const cid& piece_id) { shares_.at(piece_id).blocks.clear(); }

  /// One placement for each piece that the file needs. The piece with `root` comes first.
  result<std::vector<placement>> placements(const cid& root) const;

private:
  struct share {
    placement at;
    std::uint64_t bytes = 0;
    bool stays = false;                           ///< it is too large to be drained, and is no longer counted
    std::map<std::uint64_t, file_block> blocks{}; ///< by their offsets in the piece, unless it `stays`

    bool is_used() const { return stays || !blocks.empty(); }
    draining::share sizes() const { return {bytes, bytes, at.length}; }
  };

  status offer_one_of(const std::vector<block_place>& places);

  block_index index_;
  std::uint64_t stretch_size_;
  part_finder find_part_;
  std::map<cid, share> shares_;
  std::set<cid> unusable_;
};

} // namespace weir::queue

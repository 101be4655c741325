#pragma once
// Packs the blocks that split contents have in one piece into a new piece, and moves those parts there. The contents
// need not be local, and their other parts stay. docs/internals/moving-contents.md has the rules.
//
// Nothing is recorded before the one transaction of a move, so a crash leaves only a file without a record.
#include "actors/model/pieces/options.hpp"
#include "actors/store/pieces/part_locator.hpp"

#include <set>

namespace weir {

struct part_move_order {
  cid piece;
  std::set<content_id> contents; ///< of `find_split_contents`
  /// Asked in the transaction, with the content's placement in the piece.
  std::function<result<bool>(const records::reader&, const content&, const placement&)> may_move;
  /// A salvage takes the contents whose part is intact, and may fill the disk. Any other move fails if one is not, with
  /// errc::not_found, and leaves room for other work.
  bool is_salvage = false;
};

class part_mover {
public:
  /// The most contents in one new piece and its transaction.
  static constexpr std::size_t max_contents = 1024;

  part_mover(service& owner, std::shared_ptr<piece_shelf> shelf, const fetcher_actor& fetcher, piece_options options)
      : owner_{owner}, shelf_{shelf}, locator_{owner, std::move(shelf), fetcher}, options_{options} {}

  part_locator& locator() { return locator_; }

  /// The blocks must be in the block store. Each owner gets a piece, which has each block once. Returns the number of
  /// contents that have moved.
  task<std::size_t> move(part_move_order order);

private:
  struct batch;

  task<nothing> add(std::shared_ptr<batch> to, content c);
  task<std::size_t> move_batch(const part_move_order& order, std::vector<content> contents);

  service& owner_;
  std::shared_ptr<piece_shelf> shelf_;
  part_locator locator_;
  piece_options options_;
};

} // namespace weir

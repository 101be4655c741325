#pragma once
// Replaces a piece by others that hold the same contents: when too few providers take its size, and when later
// contents join a piece that waits for approval.
//
// The contents stay in the old piece, whose file serves their blocks, until one transaction records the new pieces,
// moves the placements and retires the old piece. A crash before that commit leaves only a file without a record.
#include "actors/holdings/pieces/shelf.hpp"
#include "actors/model/pieces/options.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/pieces.hpp"
#include "storage/records/content_groups.hpp"

#include <set>

namespace weir {

/// The live contents of a piece. Empty when the piece cannot be replaced: it is retired, a provider may still download
/// it, one of its contents has parts in other pieces, or an FFS content shares it.
result<std::vector<content>> movable_contents(const records::reader& state, const piece& p);
/// The same as sets.
result<std::vector<records::content_set>> movable_sets(const records::reader& state, const piece& p);

/// The part of a transaction that moves contents from old pieces into built ones.
class piece_replacement {
public:
  piece_replacement(const records::reader& state, const built_pieces& built, transaction_builder& t)
      : state_{state}, built_{built}, t_{t} {}

  /// Moves all live contents of `old` and adds their new pieces to `needed`. Does nothing and returns false unless
  /// every one of them was packed.
  result<bool> move_from(const piece& old, std::set<cid>& needed);
  /// Call after the needed pieces were recorded: the events are handled in order, and the new file must serve the
  /// blocks before the old one is deleted.
  status retire(const std::set<cid>& needed);

private:
  const records::reader& state_;
  const built_pieces& built_;
  transaction_builder& t_;
  std::vector<cid> emptied_;
};

/// in: a piece and the id of the FFS content that it belongs to, if any. out: true when the piece was replaced, false
/// when no other size would reach more operators.
using repacker_actor = caf::typed_actor<caf::replies_to<atom::start, cid, std::string>::with<bool>>;

repacker_actor spawn_repacker(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                              piece_options options, selection_limits limits);

} // namespace weir

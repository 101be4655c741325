#pragma once
// The end of a move between pieces (actors/model/lifecycle/piece_move.hpp), on both kinds of storage. The service asks
// the release gate whether the contents that have left a piece are as safe in their new ones. It then ends their claims
// on the old piece, which is retired if no other content needs it. An item is an old piece.
#include "actors/support/domain.hpp"
#include "actors/support/service/service_id.hpp"

#include <set>

namespace weir {

class service;

namespace service_ids {
inline constexpr service_id move_completion{"move_completion", actor_placement::leader_only};
}

/// The contents that have left a piece.
struct moved_contents {
  /// The most contents whose claims one transaction ends.
  static constexpr std::size_t max_contents = 4096;

  std::vector<content_id> contents{}; ///< whose new pieces have active deals
  std::set<cid> replacements{};
  /// The replacements that a recovery would miss, although it would find the old piece.
  std::set<cid> unrecoverable{};
  revision as_of{};
  bool is_waiting = false; ///< any content that was not removed has its old place in the piece
};
/// Reads all loose contents of the piece.
result<moved_contents> find_moved_contents(const domain& env, const records::reader& state, const cid& old);

/// Ends the claims for which the release gate gives a permit.
result<transaction_builder> finish_moves(const domain& env, const records::reader& state, const cid& old,
                                         const moved_contents& moved);

std::shared_ptr<service> make_move_completion();

} // namespace weir

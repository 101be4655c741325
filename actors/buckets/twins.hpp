#pragma once
// A content whose bytes can be read nowhere moves to the piece of another content that has the same bytes. Otherwise it
// would stay lost although the bytes are back.
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/lifecycle/piece_move.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <map>
#include <set>

namespace weir {

/// Part of the transaction that places contents.
class lost_twins {
public:
  /// The transaction records the pieces in `built`, so their contents can be read again where they are.
  lost_twins(const records::reader& state, std::set<cid> built, deal_moment at, transaction_builder& made)
      : state_{state}, built_{std::move(built)}, at_{at}, made_{made} {}

  /// The content is placed here; what lost the same bytes follows it.
  status follow(const content& c, const placement& at);
  /// Behind the last: the pieces that they were in.
  status leave();

private:
  struct followed {
    content_id first; ///< the first content of a CID takes all its lost twins
    std::vector<content_id> twins;
  };

  result<std::vector<content_id>> take_twins_of(const content& c, const cid& new_piece);
  status move_out(const stored<content>& twin, const content& donor);

  const records::reader& state_;
  std::set<cid> built_;
  deal_moment at_;
  transaction_builder& made_;
  std::map<std::pair<cid, bool>, followed> followed_; ///< by CID and encryption
  std::set<content_id> moved_;
  piece_move move_{state_, made_};
};

/// If the set is lost, adds a content with the same bytes, in a piece that can be read, for each member that has one.
status find_donors(const records::reader& state, const records::content_set& set, std::set<content_id>& donors);
/// Moves the lost twins of such a content into its piece.
result<transaction_builder> adopt_lost_twins(const records::reader& state, const content_id& donor, epoch now,
                                             unix_ms time);

} // namespace weir

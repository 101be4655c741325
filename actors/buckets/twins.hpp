#pragma once
// The same bytes come again after every copy of them was lost, or damaged: the
// content that had them lives again out of the piece that the new one is in.
// Else its owner would have two of them, and one could never become safe.
#include "actors/support/committer.hpp"

#include <map>
#include <set>

namespace weir {

/// Part of the transaction that places contents.
class lost_twins {
public:
  /// `built`: what is in these pieces lives again by itself.
  lost_twins(const records::reader& state, std::set<cid> built, transaction_builder& made)
      : state_{state}, built_{std::move(built)}, made_{made} {}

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
  result<bool> is_lost(const content& c) const;
  status move_out(const content& c);

  const records::reader& state_;
  std::set<cid> built_;
  transaction_builder& made_;
  std::map<std::pair<cid, bool>, followed> followed_; ///< by CID and encryption
  std::map<cid, std::set<content_id>> left_;          ///< piece → who was in it
};

} // namespace weir

#pragma once
// What the contents of a piece need of it: those that are in it, and those that have moved out and still rely on its
// deals (actors/model/contents/old_place.hpp). The piece's count, target and state follow from this alone.
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/support/committer.hpp"
#include "actors/support/release_permit.hpp"

#include <set>

namespace weir {

/// The most providers that have kept the piece at one time. A renewal and the deal that it replaces count once.
std::uint32_t peak_copies(std::span<const deal> deals);

class piece_needs {
public:
  static result<piece_needs> of(const records::reader& state, const piece& p);

  /// Adds contents that are in the piece, and that `sample` stands for.
  void add(content sample, std::uint64_t members);
  /// Adds a content that has its old place in the piece. It keeps up the copies that the piece had, and buys no more.
  void add_moved(content c);

  bool is_needed() const { return weir::is_needed(kinds_); }
  /// Whether the piece's deals, or a file from which they can be replaced, are of use to a content that has moved out.
  bool can_keep_moved() const { return copies_for_moved_ > 0 || deals_.good + deals_.written_off_deals > 0; }
  const deal_tally& deals() const { return deals_; }

  /// The record with the count, target and state that follow. It never retires the piece. It does bring back one that
  /// an older version has retired while contents were moving out of it.
  piece applied_to(piece p) const;

private:
  deal_tally deals_;
  std::uint32_t copies_for_moved_ = 0, count_ = 0;
  bool keeps_moved_ = false;
  /// The state depends only on which kinds of contents there are, and a list of all could take over 100 MiB.
  std::vector<content> kinds_;
};

/// Ends the upkeep of the piece: its deals are not renewed or replaced, and its warm copies are removed.
void retire_piece(const release_permit& permit, piece& p, transaction_builder& t, records::facts details = {});

/// A piece that only contents which have moved out still need.
struct vacated_piece {
  std::set<cid> replacements; ///< the pieces that they are in now
  bool has_unpacked = false;  ///< some of them wait in a bucket
};
/// Nothing for any other piece. It stops at the first content that wants to stay.
result<std::optional<vacated_piece>> find_vacated(const records::reader& state, const cid& piece_id);

/// Whether a content, which may have been removed, has its old place in the piece. Reads only the index.
result<bool> has_old_places(const records::reader& state, const cid& piece_id);

/// Whether the records explain what became of the piece's contents. Ask this before giving up a piece because its
/// index names no content that needs it: a removal leaves the content's record, and a move lowers the piece's count,
/// but a lost row does neither.
result<bool> are_contents_accounted_for(const records::reader& state, const piece& p);

} // namespace weir

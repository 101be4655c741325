#pragma once
// The one way in which contents move between pieces. It is part of a transaction, and takes contents of any number of
// pieces. The callers decide which contents move, and see to their bytes: a new piece's file has them, or the contents
// reference their blocks (actors/store/pieces/leaving_contents.hpp).
//
// A content that leaves a piece with running deals keeps an old place there, and the piece stays maintained for it
// until the release gate ends that claim. See docs/internals/moving-contents.md.
#include "actors/model/contents/old_place.hpp"
#include "actors/model/pieces/piece_needs.hpp"

#include <map>
#include <set>

namespace weir {

class piece_move {
public:
  /// Both must outlive the move.
  piece_move(const records::reader& state, transaction_builder& t) : state_{state}, t_{t} {}

  // Each content may pass through one of these six, once.

  /// Gives the content these placements, in the order of their parts, instead of its present ones.
  status place(const content& c, std::span<const placement> parts);
  /// Replaces the part `from` by the first of `parts`, which were packed as `packed_in`. The last are its other parts.
  /// A content that is moving already can replace only a part that its old place stands in for.
  status replace_part(const stored<content>& c, const placement& from, std::span<const placement> parts,
                      const bucket_id& packed_in);
  /// Moves the content's parts in `from` to a piece that has the same bytes at the same offsets.
  status place_in_padded(const content& c, const cid& from, const cid& padded);
  /// Takes the content out of its pieces. The caller places it in the same transaction.
  status take_out(const content& c);
  /// Takes the content out of its piece, and writes it as `after`, so that it goes into a bucket again.
  status requeue(const stored<content>& c, content after);
  /// Ends the claim of a content on the piece that it has moved out of.
  status end_claim(const release_permit& permit, const stored<placement>& old_place);

  /// The pieces that contents were placed in.
  const std::set<cid>& targets() const { return targets_; }

  /// Records those of `built` that are targets, and then updates the pieces that were left. Events are handled in
  /// order, so a new file serves its blocks before an old one is deleted. `recorded` are pieces that the caller has
  /// written in this transaction. Returns the pieces that have no wanted content of their own any more.
  result<std::set<cid>> finish(std::span<const piece> built = {}, std::set<cid> recorded = {});

private:
  struct source {
    piece_needs needs;
    std::set<content_id> left{};     ///< have moved out now
    std::set<content_id> claiming{}; ///< those of them that have their old place here
    std::set<content_id> released{}; ///< had their old place here
    std::optional<release_permit> permit{};
  };

  result<source*> source_of(const cid& piece_id);
  status leave(const content& c, std::span<const placement> from);
  void claim(source& left, placement from, const placement* earlier);
  result<bool> update_source(const cid& piece_id, source& from);

  const records::reader& state_;
  transaction_builder& t_;
  std::map<cid, source> sources_;
  std::set<cid> targets_;
};

/// Sends contents, of any pieces, back into their buckets. Each must have one part.
result<transaction_builder> requeue_contents(const records::reader& state, const std::set<content_id>& contents);

} // namespace weir

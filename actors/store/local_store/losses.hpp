#pragma once
// Piece files that are gone or cut off while the records say that they are
// here: somebody deleted them, a disk is damaged, or not mounted today. The
// records are put right, so that the piece is fetched like any other that is
// not here. Which contents lost their copy by it is noted in a local table:
// they have it again as soon as the file is back, wherever it comes from.
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/committer.hpp"
#include "actors/support/domain.hpp"

namespace weir {

class piece_losses {
public:
  piece_losses(std::shared_ptr<records::record_store> records, std::shared_ptr<piece_shelf> shelf,
               std::shared_ptr<cluster::cluster_context> cluster = {})
      : records_{std::move(records)}, shelf_{std::move(shelf)}, cluster_{std::move(cluster)} {}

  /// Nothing when the file is whole, or was not said to be here; else
  /// store.damaged. The note is durable before the transaction can be.
  /// In a cluster the piece stays local while another member has it.
  /// Both are steps for `commit_steps`; the last step changes the piece.
  result<transaction_builder> lose(const records::reader& state, const cid& id, bool& more) const;
  /// The file is here, whole: says so of the piece and of what had lost it.
  result<transaction_builder> regain(const records::reader& state, const cid& id, bool& more) const;

  bool noted(const cid& id) const;
  /// Whether a content that still exists is not local only because the file was lost.
  bool has_lost_contents(const records::reader& state, const cid& id) const;
  /// It is not missed any more: it is here, or may go.
  status forget(const cid& id) const;

private:
  status note(const cid& id, std::optional<std::string> contents) const;
  result<std::vector<stored<content>>> losers(const records::reader& state, const cid& id) const;
  result<bool> has_others(const records::reader& state, const content_id& id, const cid& but) const;

  std::shared_ptr<records::record_store> records_;
  std::shared_ptr<piece_shelf> shelf_;
  std::shared_ptr<cluster::cluster_context> cluster_;
};

/// Contents that are not here because the file of this piece was lost.
struct lost_copy {
  cid piece;
  content_id content;
};
result<std::vector<lost_copy>> lost_copies(const records::record_store& records);

} // namespace weir

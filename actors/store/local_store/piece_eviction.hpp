#pragma once
// The steps of the evictor's pass over one piece file. They run one after another, and most of them block.
#include "actors/model/deals/plan.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/gate/unread_twins.hpp"
#include "actors/store/local_store/losses.hpp"

#include <set>

namespace weir {

/// Lists the pieces that have a record or a file, and removes the files that no build or download will finish.
result<std::set<cid>> list_pieces_and_files(const records::reader& state, const piece_shelf& shelf);
/// Asks for a restore of the pins, and of the unpacked contents that lack blocks.
status request_lost_blocks(const domain& d, const block_ledger& ledger);

struct piece_eviction {
  /// Makes the file a pack of the block store, and releases the other copies of its blocks. Returns false if the
  /// records expect a file that is missing or truncated.
  result<bool> shelve() const;
  /// Records that the piece is not local, if the gate allows it. That comes before the deletion, because a start
  /// deletes a surplus file, while a missing one is a loss.
  result<transaction_builder> mark_offloaded(const records::reader& state, bool also_if_sparse);
  /// Whether a file that was missing has returned, or one that was given up is needed again.
  bool is_back();
  /// Deletes the file of a piece that is not local or has no record, if the gate allows it. Returns whether it did.
  result<bool> delete_file();

  domain d;
  std::shared_ptr<piece_shelf> shelf;
  piece_losses losses;
  deal_policy policy;
  cid id;
  bool is_forced = false;
  std::function<void()> on_read_end; ///< called when a read that has kept the file ends

  // What the steps have found
  bool is_held = false;        ///< the gate holds the file back
  bool is_spare = false;       ///< other members have the piece, and this one no longer needs it
  bool needs_download = false; ///< the file is truncated, and providers have the piece
  bool needs_check = false;    ///< the gate waits for a new retrieval check
  twin_evidence twins{};
  std::optional<status> source_read{}; ///< of `release_downloaded_car`

private:
  result<release_decision> ask_gate(const records::reader& state);
  void unlist();
  result<std::optional<release_permit>> prepare_deletion(const records::reader& state);
  bool can_do_without(const records::reader& state);
};

} // namespace weir

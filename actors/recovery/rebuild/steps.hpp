#pragma once
// The steps that turn the replayed records of the lost node into those of a node that has no bytes yet. The chain
// outranks the catalog. They run in the order of this file.
#include "actors/recovery/rebuild/batch_writer.hpp"
#include "actors/recovery/rebuild/histories.hpp"
#include "actors/recovery/rebuild/remote_pieces.hpp"
#include "actors/recovery/rebuild/report.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::recovery {

struct step_context {
  const sources& chain;
  const deal_search& search;
  remote_pieces& pieces;
  batch_writer& writer;
  report& found;
  bool renew_unknown = false;
  std::string node_tag{};    ///< of the node's own warm sets; empty if it is unknown
  catalog_history history{}; ///< the chosen one

  /// A vault has the piece, or a provider under a live deal.
  bool is_stored(const cid& piece_id) const { return pieces.all().contains(piece_id); }
  /// These are all parts of a content, and providers have each.
  bool is_stored(const std::vector<placement>& parts) const {
    return !parts.empty() && parts.size() == parts.front().parts
           && std::ranges::all_of(parts, [this](const placement& at) { return is_stored(at.piece); });
  }
};

/// Adds the contents and names that only the name lists have. `applied` carry the parts that were replayed, in order.
/// After a missing part, it also repairs the indexes and totals, and removes the records that refer to missing ones.
status adopt_name_lists(const step_context& c, std::span<const cid> applied);
/// Rebuilds the data sets, scans and replications that the catalog lacks. Their file lists go below `folder`.
status adopt_datasets(const step_context& c, const std::filesystem::path& folder);
/// Records the other pieces that the catalog lacks, and places contents in them. No piece is left without a content.
status adopt_pieces(const step_context& c);
/// Places the contents that still wait for packing where providers have their bytes.
status place_duplicates(const step_context& c);
/// Brings back what was deleted or overwritten after a write that does not come back, if providers still have it.
/// Removes the expired versions whose copies the lost node has removed.
status reverse_uncounted_deletions(const step_context& c);
/// Removes the stretches that no provider has, and keeps or reports the others.
status settle_stretches(const step_context& c);
/// Marks everything as offloaded, takes what had no deal out of its bucket, and lists it as lost.
status settle_contents(const step_context& c);
/// Records which pieces the vaults have, and names the damaged files. Unless `is_quick`, it reads a folder's whole.
status settle_vaults(const step_context& c, bool is_quick);
/// Brings the catalog's deals up to date, adds those that only the chain has, and derives the states of the contents.
status settle_deals(const step_context& c);
/// Gives a data set whose newest index had no deal the newest earlier one that providers have.
status settle_indexes(const step_context& c);
/// Warns of the IPNS keys and file lists that the records name and `folder` lacks, and deletes removed IPNS keys.
status check_files(const step_context& c, const std::filesystem::path& folder);
/// Reports until when the data is kept, and which contents no provider returns. `warm_payer` is the seed's account.
status assess_urgency(const step_context& c, const eth_address& warm_payer);
/// Reports the newest whole run of each collection, and warns where the present files are not that run.
status settle_runs(const step_context& c);
/// Returns the number of keys to derive from the seed.
result<std::uint32_t> restore_wallets(const step_context& c, const filecoin::key_line& line);
/// Resets what depended on the lost machine, starts the next generation and pauses the payments.
/// If the user has overridden the choice of the history, that counts as its newest change.
status start_generation(const step_context& c, bool is_overridden);

/// The record of a piece that is only with providers, and has no contents yet.
piece record_of_remote_piece(const step_context& c, const remote_piece& remote);
/// Adds a content of the operator that is named by its CID, and lies at `at`.
void add_unknown_content(const step_context& c, placement at);

} // namespace weir::recovery

#pragma once
// `weir recover`: makes a data folder out of the seed words.
#include "actors/recovery/rebuild/deal_adoption.hpp"
#include "actors/recovery/rebuild/rebuild.hpp"
#include "node/runtime/recovery/remote_sources.hpp"
#include "storage/filecoin/key_lock.hpp"

namespace weir::recovery {

struct recovery_request {
  filecoin::key_secret words;
  filecoin::key_secret passphrase; ///< seals the keys; empty for a key file in the data folder
  node_options node;               ///< the data folder and the chain
  deal_listing listing;
  rebuild_options options;
  std::function<void(const std::string&)> progress;
  std::vector<std::string> vaults; ///< their places; with one, `node` needs no chain
};

/// The data folder must be new, or that of a recovery on which no node has run. After an error it is as it was, or
/// refuses a node until the recovery is repeated.
result<report> recover_node(const recovery_request& request);
/// Does the same work in `scratch`, an empty private folder, and ignores the data folder.
result<report> rehearse_recovery(const recovery_request& request, const std::filesystem::path& scratch);

/// Adopts the deals that the records of a stopped node lack, after they were restored from a backup. It uses only the
/// request's `node`, `listing` and `progress`. The node must not be a member of a cluster.
result<adopted_deals> adopt_later_deals(const recovery_request& request);

} // namespace weir::recovery

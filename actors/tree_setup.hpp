#pragma once
// What the node passes in to start the tree of actors.
#include "actors/filecoin/wallet/options.hpp"
#include "actors/health/support/options.hpp"
#include "actors/ipfs/routing/routing_parts.hpp"
#include "actors/jobs/job_queue.hpp"
#include "actors/model/accounts/options.hpp"
#include "actors/model/buckets/rules.hpp"
#include "actors/model/checks/options.hpp"
#include "actors/model/contents/options.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/ffs/options.hpp"
#include "actors/model/pieces/options.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/store/local_store/scrub_options.hpp"
#include "actors/tree.hpp"
#include "messages/actors/dag_fetcher.hpp"
#include "messages/actors/ffs_layers.hpp"
#include "messages/actors/webhooks.hpp"
#include "messages/types/retention_rule.hpp"
#include "storage/filecoin/keystore.hpp"

#include <filesystem>
#include <map>

#include <caf/actor.hpp>

namespace weir {

class block_store;
struct dataset_backends;
namespace cluster {
struct policy_rules;
}
namespace ipfs {
class peer_retrievals;
class swarm_host;
} // namespace ipfs

/// What the operator sets; the defaults are those of a real network.
struct tree_options {
  bool api = true;  ///< role: takes uploads and gives bytes out
  bool core = true; ///< role: buckets, pieces, deals
  content_options contents;
  scrub_options scrubs;
  std::uint64_t keep_free = 0; ///< bytes of the disk, for which safe data is offloaded; 0: none is
  std::uint64_t min_free = 0;  ///< bytes of the disk that new data leaves free
  bool offload_early = false;  ///< while work waits for room, `keep_free` does not wait for a warm piece's first proof
  bucket_policy buckets;
  piece_options pieces;
  deal_policy deals;
  copy_check_options checks;
  transfer_options transfers;
  selection_limits limits;
  wallet_options wallet;
  accounts::account_options accounts;
  ffs::ffs_options ffs;
  std::size_t prep_workers = 2;
  version_options versions;
  queue::configured_jobs jobs;
  archive_options archive;
  bool has_safe_defaults = false; ///< see `archive_context`
  std::uint64_t upload_limit = 0; ///< bytes a second to providers; 0: none
  health::health_options health;
  bool requires_budget = false; ///< see first_budget.hpp
};

/// What the node opened. `chain`, `carrier`, `fetcher` are null in a node
/// without a network: it stores, makes no deals and says so, and the node
/// itself sends ticks to `tree.ticker`.
struct tree_parts {
  std::shared_ptr<records::record_store> records;
  record_store_actor store;
  watch_hub_actor hub;
  std::shared_ptr<block_store> blocks;
  std::shared_ptr<filecoin::keystore> keys;
  std::filesystem::path pieces; ///< folder of piece files
  /// Where a provider downloads the piece: under the operator's public URL.
  std::function<std::string(const cid&)> piece_url;
  chain_actor chain;
  deal_carrier_actor carrier;
  fetcher_actor fetcher;
  ffs::webhook_poster_actor poster;                       ///< null: webhooks are kept and not delivered
  std::map<std::string, ffs::hot_layer_actor> hot_layers; ///< outside of the node, by the operator's names
  outside_world world;
  bool detach = true; ///< false: everything inline, for deterministic tests
  std::shared_ptr<dag_fetcher> ipfs_network;
  std::shared_ptr<ipfs::swarm_host> swarm; ///< set together with `ipfs_network`
  routing::routing_parts routing;
  std::shared_ptr<cluster::cluster_context> cluster; ///< null on a node that is alone
  std::shared_ptr<const dataset_backends> datasets;  ///< null: data sets are only prepared and read
  std::shared_ptr<ipfs::peer_retrievals> retrievals; ///< null: peers get only local blocks
  std::function<std::uint64_t()> free_disk;          ///< see `disk_sources::free_bytes`; null: the disk has no limit
  health::health_parts health;
  std::shared_ptr<const cluster::policy_rules> policy; ///< null on a node that is alone
};

tree spawn_tree(caf::actor_system& system, tree_parts parts, tree_options options = {});

} // namespace weir

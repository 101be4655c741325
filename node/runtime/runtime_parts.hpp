#pragma once
// What a running node consists of (internal to node/runtime; see runtime.hpp).
#include "actors/records/watch_hub.hpp"
#include "actors/support/scheduler.hpp"
#include "actors/tree_setup.hpp"
#include "node/config/default_file.hpp"
#include "node/runtime/cluster/cluster_runtime.hpp"
#include "node/runtime/front.hpp"
#include "node/runtime/hot_layers.hpp"
#include "node/runtime/network.hpp"
#include "node/runtime/remote.hpp"
#include "node/runtime/routing.hpp"
#include "node/runtime/runtime.hpp"
#include "node/runtime/wall_ticks.hpp"
#include "storage/support/data_folder.hpp"

#include <caf/actor_system_config.hpp>
#include <mutex>
#include <optional>

namespace weir {

struct runtime::impl {
  struct config : caf::actor_system_config {
    config() {
      add_domain_types(*this);
      use_scheduler(*this);
    }
  };

  explicit impl(node_options o, data_folder f) : options{std::move(o)}, folder{std::move(f)} {}

  node_options options;
  data_folder folder;
  std::shared_ptr<records::record_store> records;
  std::shared_ptr<block_store> blocks;
  std::shared_ptr<filecoin::keystore> keys;
  std::shared_ptr<api::ipfs_services> ipfs;
  config settings;
  std::unique_ptr<caf::actor_system> system;
  watch_hub_actor hub;
  std::shared_ptr<const watch_counts> watches;
  record_store_actor store;
  timer_actor timer; ///< of what the faces wait for
  outside_world world;
  ffs::config_limits config_limits;
  std::shared_ptr<health::local_totals> totals = std::make_shared<health::local_totals>();
  std::shared_ptr<api::token_uses> uses; ///< of both APIs
  std::unique_ptr<network> net;
  std::unique_ptr<hot_layers> layers;
  std::unique_ptr<routing_runtime> routing;
  std::shared_ptr<const dataset_backends> datasets;
  std::unique_ptr<front> doors;
  std::unique_ptr<remote> programs; ///< the remote API
  std::unique_ptr<wall_ticks> ticks;
  tree domain;
  std::optional<chain_info> chain;                     ///< once it has answered
  std::shared_ptr<const cluster::policy_rules> policy; ///< null on a node that is alone
  std::mutex admin_token_mutex;                        ///< the service of the policy makes a token too
  std::string admin_token;
  std::optional<node_registration> registration;
  bool running = false;
  filecoin::key_secret wallet_passphrase; ///< only during the start
  std::optional<cluster::member_file> membership;
  bool joining = false;
  std::unique_ptr<cluster::cluster_runtime> member; ///< null on a node that is alone

  // runtime.cpp: what is opened at a start, in this order
  status open_storage();
  status start_records();
  status store_defaults() const;
  status bind();
  status grow();
  tree_parts parts_of_tree() const;
  status await_health() const;
  status make_first_token();
  void register_for_commands();
  status prepare_wallet();
  status open_remote();
  void shorten_journal_hourly();
  void say(event_kind what);
  std::map<std::string, std::string> addresses() const;
  // runtime_cluster.cpp
  status join_if_invited();
  status prepare_membership();
  status start_ipfs();
  status start_cluster();
  status prepare_policy();
  // runtime_chain.cpp: whose chain it is
  status open_network();
  status know(const chain_info& info, const tipset& genesis);
  void tell_chain(const chain_info& info);
  void ask_chain_later();
};

} // namespace weir

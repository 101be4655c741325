#pragma once
// The parts of the node that operations use. One object serves all transports.
#include "actors/model/credentials/tokens.hpp"
#include "actors/support/committer.hpp"
#include "actors/tree.hpp"
#include "messages/support/latency.hpp"
#include "node/config/options.hpp"
#include "node/operations/core/token_uses.hpp"
#include "node/operations/core/upload_owners.hpp"

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

namespace weir {
class block_store;
struct dataset_backends;
} // namespace weir
namespace weir::http {
class client;
}
namespace weir::health {
class summary_cache;
}
namespace weir::recovery {
class vault_reader;
}
namespace weir::ffs {
class deal_feed;
}

namespace weir::api {

class body_budget;
class instance_actors;
class watch_service;
struct account_services;
struct cluster_services;
struct ipfs_services;
struct member_services;
struct routing_services;

struct node_figures {
  std::string network;
  std::int64_t genesis_time = 0; ///< seconds since 1970
  epoch now = no_epoch;
  epoch finalized = no_epoch;
  bool chain_connected = false;
  epoch_delta chain_lag = 0;
  error chain_problem{errc::none, {}, {}, {}};
  std::uint64_t blocks = 0;
  std::uint64_t block_bytes = 0;
  std::uint64_t piece_bytes = 0;
  std::uint64_t free_bytes = 0;
  std::uint64_t rss = 0;
  struct queue {
    std::string name;
    std::uint64_t length = 0;
    std::uint64_t limit = 0;
  };
  std::vector<queue> queues;
};

struct access_rules {
  bool need_token = false; ///< otherwise a request without a token is the operator's
  /// Browsers send a cookie to every port of a host, so each data folder has its own name for the session cookie.
  std::string cookie = "weir_session";
};

/// Takes a verb, a path below /devnet and a JSON body. Returns the JSON of a success.
using devnet_control_actor =
    caf::typed_actor<caf::replies_to<std::string, std::string, std::string>::with<std::string>>;

struct services {
  // These do not change while requests are served, and any thread may use them.
  node_options options;
  committer commits;
  watch_hub_actor hub;
  tree actors; ///< a handle is null when this node's role does not run that actor
  std::shared_ptr<block_store> blocks;
  std::shared_ptr<const dataset_backends> dataset_sources{};
  chain_actor chain;           ///< null without a network
  devnet_control_actor devnet; ///< null without an embedded devnet
  ffs::config_limits config_limits;
  outside_world world;
  std::function<unix_ms()> clock;
  unix_ms started;
  std::shared_ptr<token_uses> uses;
  std::shared_ptr<instance_actors> instances;
  std::shared_ptr<ffs::deal_feed> deal_feed;
  std::shared_ptr<health::summary_cache> summaries;
  std::shared_ptr<body_budget> bodies;
  // Each is defined with its operations, so that a change to one does not rebuild all others.
  std::shared_ptr<ipfs_services> ipfs;
  std::shared_ptr<routing_services> routing;
  std::shared_ptr<account_services> accounts;
  // These three are null on a node that is alone.
  std::shared_ptr<cluster::cluster_context> cluster;
  std::shared_ptr<member_services> members;       ///< membership, and forwarding to the leader
  std::shared_ptr<cluster_services> cluster_pins; ///< pins and replicas
  /// Set only where a command reads a vault without a node. Apart from the clocks, all other members are then empty.
  std::shared_ptr<recovery::vault_reader> vault;

  // These belong to the HTTP thread.
  caf::event_based_actor* self = nullptr; ///< sends that thread's requests to actors
  access_rules rules;
  http::client* http_client = nullptr;
  std::function<node_figures()> figures;
  std::shared_ptr<watch_service> watches;
  upload_owners uploads;
  std::set<std::string> busy_keys; ///< idempotency keys whose first request is still running
  /// Time until the response's head, by method and route pattern.
  std::map<std::pair<std::string, std::string>, latency_histogram> request_latency;

  snapshot newest() const;
  bool has_network() const { return options.devnet || !options.chain.empty(); }
};

/// How long an actor may take for a request of the API.
inline constexpr std::chrono::seconds ask_time{60};
/// Fetching from providers, hashing the last of an upload.
inline constexpr std::chrono::minutes slow_ask_time{15};

} // namespace weir::api

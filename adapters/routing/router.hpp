#pragma once
// Runs the router actor of messages/actors/routing.hpp on a loop thread of its own. It asks all sources at once: the
// public and the local DHT, delegated routers and IPNI indexers. Only the DHTs' records survive a restart.
#include "adapters/libp2p/host/host.hpp"
#include "adapters/routing/name_resolver.hpp"

#include <filesystem>

#include <caf/fwd.hpp>

namespace weir::routing {

struct router_options {
  libp2p::host* host = nullptr; ///< null: no DHT. It outlives `stop`.
  /// "client", "server" or "auto", which serves the public DHT only while the host is reachable.
  std::string dht = "auto";
  std::vector<libp2p::peer_info> bootstrap_peers;
  std::vector<std::string> routers, indexers; ///< base URLs
  resolver_options names;
  std::filesystem::path dht_folder{}; ///< for the records of the DHTs; without one they are kept in memory
};

class router {
public:
  /// Of each kind: requests for names, and all others.
  static constexpr std::size_t max_requests = 1024;

  static result<std::unique_ptr<router>> start(caf::actor_system& system, router_options options);
  ~router() { stop(); }
  /// Drops pending requests without an answer.
  void stop();

  const router_actor& actor() const { return actor_; }
  /// Calls `found` on the router's thread as other providers arrive, with addresses that end in /p2p/ID or /http, and
  /// at the end with none. `is_local` is that of their source. Any thread may call it.
  void find_origins(const cid& block, const std::stop_token& stop,
                    const std::function<void(std::vector<std::string>, bool is_local)>& found);
  /// A `libp2p::address_finder`. It takes the first source that has another dialable address, and private ones only
  /// from a local source.
  void find_addresses(const libp2p::peer_info& peer, const std::function<void(std::vector<libp2p::multiaddr>)>& found);

  struct core;

private:
  router() = default;

  std::shared_ptr<core> core_;
  router_actor actor_;
};

} // namespace weir::routing

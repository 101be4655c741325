#pragma once
// The services that make a node's libp2p host reachable and find out whether it is: AutoNAT and port mapping.
// The threading rules are those of `libp2p::host`.
#include "actors/ipfs/swarm/requests.hpp"
#include "adapters/libp2p/reachability/autonat_client.hpp"
#include "adapters/libp2p/reachability/autonat_server.hpp"
#include "adapters/port_mapping/port_mapper.hpp"
#include "node/config/options.hpp"

namespace weir::api {

std::string_view name_of_reachability(libp2p::reachability value);

class reachability_services {
public:
  /// `on_change` is called on the host's thread before this returns, and after each change of the host's own state.
  static result<std::unique_ptr<reachability_services>> start(libp2p::host& host, const node_options& options,
                                                              std::function<void(const libp2p::own_status&)> on_change);
  explicit reachability_services(libp2p::host& host) : host_{host} {}
  reachability_services(const reachability_services&) = delete;
  reachability_services& operator=(const reachability_services&) = delete;
  ~reachability_services() { host_.unsubscribe(subscription_); }

  /// Sets the addresses and the reachability.
  void fill(ipfs::swarm_view& view) const;

private:
  libp2p::host& host_;
  std::size_t subscription_ = 0;
  libp2p::reachability logged_ = libp2p::reachability::unknown;
  std::unique_ptr<libp2p::autonat_server> autonat_server_;
  std::unique_ptr<libp2p::autonat_client> autonat_client_; ///< null if --swarm-reachability gives the answer
  std::unique_ptr<port_mapping::port_mapper> port_mapper_; ///< null without --port-mapping
};

} // namespace weir::api

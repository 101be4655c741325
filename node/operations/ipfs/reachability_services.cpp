#include "node/operations/ipfs/reachability_services.hpp"

#include "messages/support/log.hpp"

#include <algorithm>
#include <array>

namespace weir::api {

std::string_view name_of_reachability(libp2p::reachability value) {
  constexpr std::array<std::string_view, 3> names{"unknown", "reachable", "unreachable"};
  return names.at(static_cast<std::size_t>(value));
}

result<std::unique_ptr<reachability_services>>
reachability_services::start(libp2p::host& host, const node_options& options,
                             std::function<void(const libp2p::own_status&)> on_change) {
  auto started = std::make_unique<reachability_services>(host);
  const auto report = [self = started.get(), on_change = std::move(on_change)] {
    const auto own = self->host_.own_state();
    if (std::exchange(self->logged_, own.reachability) != own.reachability)
      spdlog::info("swarm: the reachability from the internet is now: {}", name_of_reachability(own.reachability));
    on_change(own);
  };
  started->subscription_ = host.watch_own_state(report);
  host.event_loop().run(report);
  WEIR_TRY(started->autonat_server_, libp2p::autonat_server::start(host));
  if (options.swarm_reachability == "auto") {
    WEIR_TRY(started->autonat_client_, libp2p::autonat_client::start(host));
  } else {
    host.set_reachability(options.swarm_reachability == "public" ? libp2p::reachability::reachable
                                                                 : libp2p::reachability::unreachable);
  }
  if (options.port_mapping != "off")
    started->port_mapper_ = std::make_unique<port_mapping::port_mapper>(
        host, port_mapping::mapper_options{port_mapping::router_finder_for(options.port_mapping)});
  return started;
}

void reachability_services::fill(ipfs::swarm_view& view) const {
  const auto texts = [](const std::vector<libp2p::multiaddr>& addresses) {
    std::vector<std::string> out;
    std::ranges::transform(addresses, std::back_inserter(out), &libp2p::multiaddr::text);
    return out;
  };
  const auto own = host_.own_state();
  view.addresses = libp2p::peer_info{host_.info().id, own.announced}.texts();
  view.reachability = name_of_reachability(own.reachability);
  view.confirmed_addresses = texts(own.confirmed);
  view.observed_addresses = texts(own.observed);
  view.mapped_addresses = texts(own.mapped);
  view.port_mapping_problem = port_mapper_ ? port_mapper_->problem() : "";
}

} // namespace weir::api

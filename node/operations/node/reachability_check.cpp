#include "node/operations/node/reachability_check.hpp"

#include "messages/types/text.hpp"

#include <algorithm>

namespace weir::api {

setup_check check_reachability(const ipfs::swarm_view& swarm, const node_options& options) {
  constexpr std::string_view name = "reachability";
  if (options.swarm_reachability != "auto")
    return {name, check_status::skipped, "--swarm-reachability says that the node is " + swarm.reachability + "."};
  if (swarm.reachability == "reachable")
    return {name, check_status::ok,
            "Peers have reached the node at " + join_with(swarm.confirmed_addresses, ", ") + "."};
  const auto mapping = swarm.port_mapping_problem.empty() ? "" : " Port mapping failed. " + swarm.port_mapping_problem;
  if (swarm.reachability == "unreachable")
    return {name, check_status::warning,
            "Peers on the internet cannot dial the node. They reach it only through relays, if at all." + mapping,
            std::string{"Open the ports of --swarm in the firewall and forward them on the router"}
                + (options.port_mapping == "off" ? ", or pass --port-mapping auto." : ".")
                + " If the outside port differs, name it in --swarm-append-announce."};
  const bool is_public = std::ranges::count(options.bootstrap, "public") > 0 || !swarm.observed_addresses.empty();
  if (!is_public && mapping.empty())
    return {name, check_status::skipped, "The node has no peer on the internet that could test its addresses."};
  return {name, check_status::warning, "No peer has tested the node's addresses yet." + mapping,
          "Check again in a minute. If nothing has changed, see whether `weir swarm peers` lists any peers."};
}

} // namespace weir::api

#include "node/config/reachability_settings.hpp"

#include "adapters/libp2p/core/ip_range.hpp"
#include "messages/types/text.hpp"
#include "node/config/swarm_settings.hpp"
#include "node/config/values.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace reachability_values {

using text = const std::string&;

status into_excluded_ranges(node_options& o, text t) {
  o.swarm_no_announce.clear();
  for (const auto& item : split_at(t, ','))
    if (!libp2p::ip_range::parse(o.swarm_no_announce.emplace_back(trim_spaces(item))))
      return fail(errc::invalid_argument, "An IP range must have the form /ip4/10.0.0.0/ipcidr/8 or /ip6/::1.", item);
  return {};
}

constexpr auto table = std::to_array<setting>({
    {"swarm-announce", "MULTIADDR,…", "addresses that peers are told in place of those that the node finds",
     "its listen, mapped and confirmed addresses",
     [](node_options& o, text t) { return into_multiaddrs(o.swarm_announce, t); }},
    {"swarm-append-announce", "MULTIADDR,…", "addresses that peers are told besides the others", "none",
     [](node_options& o, text t) { return into_multiaddrs(o.swarm_append_announce, t); }},
    {"swarm-no-announce", "RANGE,…", "IP ranges whose addresses peers are not told, as in /ip4/10.0.0.0/ipcidr/8",
     "none", into_excluded_ranges},
    {"swarm-reachability", "auto|public|private",
     "whether peers on the internet can dial the node; `auto` asks them to try", "auto",
     [](node_options& o, text t) {
       return into_choice(o.swarm_reachability, t, {"auto", "public", "private"});
     }},
    {"port-mapping", "off|auto|upnp|natpmp",
     "have the router forward the ports of --swarm; `auto` tries both protocols", "off",
     [](node_options& o, text t) {
       return into_choice(o.port_mapping, t, {"off", "auto", "upnp", "natpmp"});
     }},
    {"swarm-security", "tls|noise|both", "security protocols of the swarm", "both",
     [](node_options& o, text t) {
       return into_choice(o.swarm_security, t, {"tls", "noise", "both"});
     }},
    {"swarm-connections", "NUMBER", "maximum connections to peers", "512",
     [](node_options& o, text t) { return into_number_between(o.swarm_connections, t, 1, 100'000); }},
});

} // namespace reachability_values

std::vector<setting> with_reachability_settings(std::span<const setting> others) {
  std::vector<setting> all{others.begin(), others.end()};
  const auto place = std::ranges::find(all, std::string_view{"bootstrap"}, &setting::name);
  all.insert(place, reachability_values::table.begin(), reachability_values::table.end());
  return all;
}

std::map<std::string, std::string> reachability_settings_in_force(const node_options& o) {
  return {{"swarm-announce", join_with(o.swarm_announce, ",")},
          {"swarm-append-announce", join_with(o.swarm_append_announce, ",")},
          {"swarm-no-announce", join_with(o.swarm_no_announce, ",")},
          {"swarm-reachability", o.swarm_reachability},
          {"port-mapping", o.port_mapping}};
}

status check_reachability_settings(const node_options& o) {
  const bool is_default = o.swarm_append_announce.empty() && o.swarm_no_announce.empty()
                          && o.swarm_reachability == "auto" && o.port_mapping == "off";
  if (o.swarm.empty() && !is_default)
    return fail(errc::usage,
                "--swarm-append-announce, --swarm-no-announce, --swarm-reachability and --port-mapping need --swarm.");
  return {};
}

} // namespace weir

#include "adapters/port_mapping/mapping_session.hpp"

#include <algorithm>
#include <utility>

namespace weir::port_mapping {

using libp2p::multiaddr;

namespace {

bool is_public_ip(const multiaddr& address) {
  return libp2p::in_scope(address, libp2p::address_scope::public_only);
}

/// A private IPv4 address needs a mapping, and a public IPv6 address a hole in the firewall.
std::optional<local_port> port_to_map(const multiaddr& listener, bool is_ip6) {
  const auto& parts = listener.parts();
  if (parts.size() < 2 || parts[0].code != (is_ip6 ? libp2p::address_code::ip6 : libp2p::address_code::ip4)
      || is_public_ip(listener) != is_ip6 || parts[0].value.starts_with("127."))
    return std::nullopt;
  return local_port{parts[0].value, static_cast<std::uint16_t>(std::stoi(parts[1].value)),
                    parts[1].code != libp2p::address_code::tcp};
}

/// Returns the listener's address with the IP address and the port of the lease.
result<multiaddr> outside_address(const multiaddr& listener, const local_port& port, const port_lease& lease) {
  const auto text = listener.text(), transport = std::string{port.is_udp ? "/udp/" : "/tcp/"};
  const auto rest = text.substr(text.find(transport) + transport.size() + std::to_string(port.number).size());
  const auto version = text.substr(0, std::string_view{"/ip4/"}.size());
  if (lease.ip.find('/') != std::string::npos)
    return fail(errc::malformed);
  return multiaddr::parse(version + lease.ip + transport + std::to_string(lease.number) + rest);
}

} // namespace

mapping_outcome mapping_session::renew(const std::vector<multiaddr>& listeners) {
  mapping_outcome out;
  for (auto& version : versions_)
    if (auto problem = renew_version(version, listeners, out); out.problem.empty())
      out.problem = std::move(problem);
  if (std::ranges::any_of(out.addresses, is_public_ip))
    out.problem.clear();
  else if (out.problem.empty())
    out.problem = "The swarm listens on no address that a router could forward to.";
  return out;
}

std::string mapping_session::renew_version(ip_version& version, const std::vector<multiaddr>& listeners,
                                           mapping_outcome& out) {
  std::string problem;
  auto before = std::exchange(version.leases, {});
  for (const auto& listener : listeners) {
    const auto port = port_to_map(listener, version.is_ip6);
    if (!port || version.leases.size() >= max_mappings)
      continue;
    if (!version.router) {
      auto found = find_router_(version.is_ip6);
      if (!found)
        return found.error().message;
      version.router = *std::move(found);
    }
    if (!version.router->serves(port->ip))
      continue;
    const auto old = before.extract(*port);
    const auto lease = version.router->map(*port, old ? old.mapped().number : port->number, lifetime_);
    if (!lease) {
      problem = lease.error().message + (lease.error().value.empty() ? "" : " (" + lease.error().value + ")");
      continue;
    }
    version.leases[*port] = *lease;
    out.min_lifetime = std::min(out.min_lifetime, lease->lifetime);
    const auto address = outside_address(listener, *port, *lease);
    if (address)
      out.addresses.push_back(*address);
    if (!address || !is_public_ip(*address))
      problem = "The router has no public address itself, so it is behind another NAT.";
  }
  for (const auto& [port, lease] : before)
    version.router->unmap(port, lease);
  if (version.leases.empty() && version.router) {
    version.router.reset(); // After a restart, it may answer at another URL.
    return problem.empty() ? "The swarm does not listen on the router's network." : problem;
  }
  return problem;
}

void mapping_session::release() {
  for (auto& version : versions_)
    for (const auto& [port, lease] : std::exchange(version.leases, {}))
      version.router->unmap(port, lease);
}

} // namespace weir::port_mapping

#pragma once
// The mappings that a router holds for the listeners of a host. Every function blocks.
#include "adapters/libp2p/core/address.hpp"
#include "adapters/port_mapping/nat_router.hpp"

#include <array>
#include <functional>
#include <map>

namespace weir::port_mapping {

using router_finder = std::function<result<std::unique_ptr<nat_router>>(bool is_ip6)>;

struct mapping_outcome {
  std::vector<libp2p::multiaddr> addresses;
  std::chrono::seconds min_lifetime = std::chrono::hours{24};
  std::string problem; ///< why none of the addresses is public, or empty
};

class mapping_session {
public:
  /// For each IP version.
  static constexpr std::size_t max_mappings = 16;

  mapping_session(router_finder find_router, std::chrono::seconds lifetime)
      : find_router_{std::move(find_router)}, lifetime_{lifetime} {}

  /// Creates or renews the mappings of these listeners, and removes all others. It looks for a router only if a
  /// listener has a private IPv4 address other than loopback, or a public IPv6 address.
  mapping_outcome renew(const std::vector<libp2p::multiaddr>& listeners);
  void release();

private:
  struct ip_version {
    bool is_ip6 = false;
    std::unique_ptr<nat_router> router{};
    std::map<local_port, port_lease> leases{};
  };

  /// Returns a problem, or nothing.
  std::string renew_version(ip_version& version, const std::vector<libp2p::multiaddr>& listeners, mapping_outcome& out);

  router_finder find_router_;
  std::chrono::seconds lifetime_;
  std::array<ip_version, 2> versions_{ip_version{false}, ip_version{true}};
};

} // namespace weir::port_mapping

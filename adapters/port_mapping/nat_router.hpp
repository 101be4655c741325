#pragma once
// The router of the local network, as UPnP or NAT-PMP presents it. Every function blocks for up to several seconds.
#include "messages/types/result.hpp"

#include <chrono>
#include <memory>

namespace weir::port_mapping {

struct local_port {
  std::string ip;
  std::uint16_t number = 0;
  bool is_udp = false;

  friend auto operator<=>(const local_port&, const local_port&) = default;
};

struct port_lease {
  std::string ip; ///< the outside address
  std::uint16_t number = 0;
  std::chrono::seconds lifetime{}; ///< as the router has granted it
  std::string pinhole_id{};
};

class nat_router {
public:
  virtual ~nat_router() = default;

  /// Whether the router can forward to this address of the machine.
  virtual bool serves(const std::string& ip) const = 0;
  /// Creates or renews a mapping. The router may choose another outside port than `wanted`.
  virtual result<port_lease> map(const local_port& port, std::uint16_t wanted, std::chrono::seconds lifetime) = 0;
  /// Errors are ignored, since the lease ends by itself.
  virtual void unmap(const local_port& port, const port_lease& lease) = 0;
};

/// Searches the local network by multicast. Over IPv6, `map` opens the router's firewall. errc::not_found.
result<std::unique_ptr<nat_router>> find_upnp_router(bool is_ip6);
/// Asks the default gateway, over IPv4. errc::not_found.
result<std::unique_ptr<nat_router>> find_natpmp_router();

} // namespace weir::port_mapping

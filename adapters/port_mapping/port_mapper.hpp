#pragma once
// Has the router forward the ports of a libp2p host, and sets the host's mapped addresses. A worker thread talks to the
// router. The threading rules are those of `libp2p::host`.
#include "adapters/libp2p/host/host.hpp"
#include "adapters/port_mapping/mapping_session.hpp"

namespace weir::port_mapping {

/// `protocol` is "upnp", "natpmp", or "auto" for both.
router_finder router_finder_for(const std::string& protocol);

struct mapper_options {
  router_finder find_router;
  std::chrono::seconds lifetime{3600};
  /// Mappings are requested again at this interval, or at half their lifetime, because a router that restarts forgets
  /// them without notice.
  std::chrono::milliseconds renew_interval{300'000};
  std::chrono::milliseconds retry_interval{60'000}; ///< while no port is mapped
  std::chrono::milliseconds release_timeout{1'000}; ///< of the destructor
};

class port_mapper {
public:
  port_mapper(libp2p::host& owner, mapper_options options);
  port_mapper(const port_mapper&) = delete;
  port_mapper& operator=(const port_mapper&) = delete;
  /// Removes the mappings.
  ~port_mapper();

  /// Why the last attempt gave the host no public address. Empty if it did, and before the first has ended.
  std::string problem();

private:
  struct state;

  libp2p::host& host_;
  std::shared_ptr<state> state_;
};

} // namespace weir::port_mapping
